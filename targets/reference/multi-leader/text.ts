// Collaborative text: two sequence CRDTs, Fugue and Logoot, and operational transformation without a server. In the
// CRDTs, each character has a permanent id, and an erased character remains as a tombstone that others can refer to.

import { formatDot, hasDot, includes } from '../parts/crdt.js';
import { applyEdits, type Edit, editsOf, select, transform } from '../parts/text-edits.js';
import type { DataType } from './objects.js';
import type { Context } from './options.js';
import type { Write } from './write.js';

interface Character {
  /** The dot of the insertion, followed by the character's offset within it. */
  readonly id: string;
  readonly letter: string;
}

/** The payload of a `type` write. The meaning of `place` depends on the CRDT. */
interface Insertion<Position = unknown> {
  readonly text: string;
  readonly place: Position;
}

/** Orders the characters of a set of insertions. The result must not depend on the order of the insertions. */
type SequenceCrdt = (insertions: readonly Write[]) => {
  readonly characters: readonly Character[];
  /** Returns the position for inserting text before the character at `index`. */
  readonly positionFor: (index: number, text: string, node: string) => unknown;
};

const operations = ['type', 'erase'];

/** Returns the text data type that the options select. */
export function text({ host, options, bugs }: Context): DataType {
  if (options.texts === 'transformed') return transformedText(host.id);
  const crdt = options.texts === 'fugue' ? fugue : logoot;
  const render = (live: readonly Write[]) => {
    const { characters, positionFor } = crdt(live.filter(({ f }) => f === 'type'));
    const erasures = live.filter(({ f }) => f === 'erase');
    const tombstones = new Set(erasures.flatMap(({ value }) => (value as { ids: readonly string[] }).ids));
    return { characters, positionFor, visible: characters.filter(({ id }) => !tombstones.has(id)) };
  };
  return {
    operations,
    prepare(live, f, value) {
      const { characters, positionFor, visible } = render(live);
      // One UTF-16 code unit per character, so that offsets into the string are indexes into `visible`.
      const selection = select(visible.map(({ letter }) => letter.charAt(0)).join(''), f, value);
      if ('type' in selection) return selection;
      const { start, end, text: typed } = selection;
      if (f === 'erase') {
        const word = visible.slice(start, end);
        const ids = word.slice(bugs.has('partial-erase') ? 1 : 0).map(({ id }) => id);
        return { value: { ids }, result: textOf(word) };
      }
      const previous = visible[start - 1];
      // Only the last word can lack a trailing space. It then extends over any tombstones that follow.
      let index = previous ? characters.length : 0;
      if (previous?.letter === ' ') index = characters.indexOf(previous) + 1;
      return { value: { text: typed, place: positionFor(index, typed, host.id) }, result: typed };
    },
    effect: (live, write) => (hasDot(live, write) ? live : [...live, write]),
    value: (live) => textOf(render(live).visible),
  };
}

const textOf = (characters: readonly Character[]): string => characters.map(({ letter }) => letter).join('');

const compareIds = (a: Character, b: Character): number => (a.id < b.id ? -1 : 1);

/** The characters of each insertion are cached, because every operation renders the whole text again. */
const characterCache = new WeakMap<Write, readonly Character[]>();

function charactersOf(insertion: Write): readonly Character[] {
  let characters = characterCache.get(insertion);
  if (!characters) {
    const letters = [...(insertion.value as Insertion).text];
    characters = letters.map((letter, offset) => ({ id: `${formatDot(insertion)} ${offset}`, letter }));
    characterCache.set(insertion, characters);
  }
  return characters;
}

/** The parent of an insertion's first character. Each further character is the right child of the previous one. */
interface FuguePosition {
  readonly parent: string;
  readonly side: 'left' | 'right';
}

interface TreeNode {
  readonly character: Character;
  left?: TreeNode[];
  right?: TreeNode[];
}

const ROOT_ID = '';

/**
 * The text is the in-order traversal of a tree, so concurrent insertions at one position never interleave (Weidner and
 * Kleppmann, "The art of the fugue: minimizing interleaving in collaborative text editing", 2023, algorithm 1).
 */
const fugue: SequenceCrdt = (insertions) => {
  const root: TreeNode = { character: { id: ROOT_ID, letter: '' } };
  const nodesByDot = new Map<string, readonly TreeNode[]>();
  for (const insertion of insertions) {
    const nodes = charactersOf(insertion).map((character): TreeNode => ({ character }));
    for (const [index, node] of nodes.entries()) if (index > 0) (nodes[index - 1] as TreeNode).right = [node];
    nodesByDot.set(formatDot(insertion), nodes);
  }
  const find = (id: string): TreeNode | undefined => {
    const separator = id.lastIndexOf(' ');
    return id === ROOT_ID ? root : nodesByDot.get(id.slice(0, separator))?.[Number(id.slice(separator + 1))];
  };
  for (const insertion of insertions) {
    const { parent: parentId, side } = (insertion.value as Insertion<FuguePosition>).place;
    const first = nodesByDot.get(formatDot(insertion))?.[0];
    const parent = find(parentId);
    if (!first || !parent) continue;
    parent[side] = [...(parent[side] ?? []), first].sort((a, b) => compareIds(a.character, b.character));
  }
  const characters = traverse(root);
  return {
    characters,
    positionFor(index): FuguePosition {
      const previous = characters[index - 1]?.id ?? ROOT_ID;
      const next = characters[index];
      return next && find(previous)?.right
        ? { parent: next.id, side: 'left' }
        : { parent: previous, side: 'right' };
    },
  };
};

/** Traverses the tree in order, without the root. It is iterative because the tree can be as deep as the text is long. */
function traverse(root: TreeNode): readonly Character[] {
  const characters: Character[] = [];
  const stack: (readonly [node: TreeNode, isLeftDone: boolean])[] = [[root, false]];
  for (let top = stack.pop(); top; top = stack.pop()) {
    const [node, isLeftDone] = top;
    const leftChildren = isLeftDone ? undefined : node.left;
    if (leftChildren) stack.push([node, true]);
    else if (node !== root) characters.push(node.character);
    const children = leftChildren ?? node.right ?? [];
    for (let i = children.length - 1; i >= 0; i--) stack.push([children[i] as TreeNode, false]);
  }
  return characters;
}

/** One level of a Logoot position: a fraction in [0, 1), and the leader that chose it. */
type Digit = readonly [fraction: number, leader: string];

/** Positions are ordered lexicographically. */
type LogootPosition = readonly Digit[];

/** Smallest gap between two fractions that can still be split. */
const MIN_GAP = 1e-6;

/**
 * Each character gets a position between those of its neighbors (Weiss, Urso and Molli, "Logoot", ICDCS 2009). Leaders
 * converge, but concurrent insertions at one position interleave.
 */
const logoot: SequenceCrdt = (insertions) => {
  const sorted = insertions
    .flatMap((insertion) => {
      const positions = (insertion.value as Insertion<readonly LogootPosition[]>).place;
      return charactersOf(insertion).map((character, i) => ({ character, position: positions[i] ?? [] }));
    })
    .sort((a, b) => comparePositions(a.position, b.position) || compareIds(a.character, b.character));
  return {
    characters: sorted.map(({ character }) => character),
    positionFor(index, typed, node) {
      const [lower, upper] = [sorted[index - 1]?.position ?? [], sorted[index]?.position];
      return [...typed].map((_, i, { length }) => between(lower, upper, (i + 1) / (length + 1), node));
    },
  };
};

function comparePositions(a: LogootPosition, b: LogootPosition): number {
  for (const [depth, [fraction, leader]] of a.entries()) {
    const digit = b[depth];
    if (!digit) return 1;
    if (fraction !== digit[0]) return fraction - digit[0];
    if (leader !== digit[1]) return leader < digit[1] ? -1 : 1;
  }
  return a.length - b.length;
}

/** Returns the position at a ratio of the distance from `lower` to `upper`, which is undefined at the end of the text. */
function between(lower: LogootPosition, upper: LogootPosition | undefined, ratio: number, leader: string) {
  const prefix: Digit[] = [];
  for (let depth = 0; ; depth++) {
    const [low, high] = [lower[depth], upper?.[depth]];
    const [from, to] = [low?.[0] ?? 0, high?.[0] ?? 1];
    if (to - from > MIN_GAP) return [...prefix, [from + (to - from) * ratio, leader]];
    const digit = low ?? (high?.[0] === 0 ? high : ([0, leader] as const));
    prefix.push(digit);
    // Once the prefix is smaller than that of the upper bound, deeper levels are unbounded.
    if (high && comparePositions([digit], [high]) !== 0) upper = undefined;
  }
}

/**
 * Each leader transforms an incoming edit against the concurrent edits that it has already applied. Without a total order
 * from a server, three leaders can diverge (Imine et al., "Proving correctness of transformation functions in real-time
 * groupware", ECSCW 2003).
 */
function transformedText(node: string): DataType {
  const editsIn = ({ value }: Write) => value as Readonly<Record<'made' | 'applied', readonly Edit[]>>;
  const render = (live: readonly Write[]): string =>
    live.reduce((result, write) => applyEdits(result, editsIn(write).applied), '');
  return {
    operations,
    prepare(live, f, value) {
      const selection = select(render(live), f, value);
      if ('type' in selection) return selection;
      const edits = editsOf(selection, node);
      return { value: { made: edits, applied: edits }, result: selection.text };
    },
    effect(live, write) {
      if (hasDot(live, write)) return live;
      const { made } = editsIn(write);
      const concurrent = live.filter((earlier) => !includes(write.after, earlier));
      const applied = concurrent.reduce(
        (edits, earlier) => transform(edits, editsIn(earlier).applied)[0],
        made,
      );
      return [...live, { ...write, value: { made, applied } }];
    },
    value: render,
  };
}
