import type { PlantedBug } from 'splitbrain';

const definitions = [
  {
    name: 'skip-transform',
    summary: 'the server does not transform a submission against concurrent edits',
    causes: ['broken-word', 'diverged-replicas', 'returned-word'],
  },
  {
    name: 'accept-twice',
    summary: 'the server accepts a retransmitted submission again',
    causes: ['broken-word', 'diverged-replicas', 'returned-word'],
  },
] as const satisfies readonly PlantedBug[];

/** The name of a planted bug. */
export type TextServerBug = (typeof definitions)[number]['name'];

/** The planted bugs of the text server. Each one breaks a single mechanism. */
export const bugs: readonly (PlantedBug & { readonly name: TextServerBug })[] = definitions;
