import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'skip-transform',
    summary: 'the server does not move edits by what others have typed before them',
    causes: ['broken-word', 'diverged-replicas', 'returned-word'],
  },
  {
    name: 'accept-twice',
    summary: 'the server takes a submission again when a node repeats it',
    causes: ['broken-word', 'diverged-replicas', 'returned-word'],
  },
] as const satisfies readonly PlantedBug[];

/** Name of a planted bug. */
export type TextServerBug = (typeof definitions)[number]['name'];

/** Planted bugs of the text server, each against one of its mechanisms. */
export const bugs: readonly (PlantedBug & { readonly name: TextServerBug })[] = definitions;
