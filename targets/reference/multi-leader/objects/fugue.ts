import { nameOf } from '../../parts/version-vector.js';
import type { Write } from '../write.js';
import { type Character, charactersOf, type CharacterId, type TextOrder, type Typed } from './text-order.js';

/** The character on which the first typed one hangs, and on which side. Each later one is to the right of the one before. */
interface Place {
  readonly parent: CharacterId;
  readonly side: 'left' | 'right';
}

interface Node {
  readonly character: Character;
  left?: Node[];
  right?: Node[];
}

/** The beginning of the text, on which the first characters hang. */
const ROOT: CharacterId = '';

/**
 * Characters form a tree, and its order is that of the text. What was typed in one go stays together, even if two users
 * type at the same place (Weidner and Kleppmann, "The art of the fugue: minimizing interleaving in collaborative text
 * editing", 2023, algorithm 1).
 */
export const fugue: TextOrder = (writes) => {
  const { root, find } = treeOf(writes);
  const nodes = inOrder(root);
  return {
    characters: nodes.map(({ character }) => character),
    placeOf({ at }): Place {
      const before = nodes[at - 1]?.character.id ?? ROOT;
      const next = nodes[at];
      return next && find(before)?.right
        ? { parent: next.character.id, side: 'left' }
        : { parent: before, side: 'right' };
    },
  };
};

/** Returns the characters below a node in their order. A text is as deep as it is long, so this is no recursion. */
function inOrder(root: Node): readonly Node[] {
  const found: Node[] = [];
  const open: (readonly [node: Node, isDue: boolean])[] = [[root, false]];
  for (let next = open.pop(); next; next = open.pop()) {
    const [node, isDue] = next;
    const { left, right = [] } = node;
    if (isDue || !left) {
      if (node !== root) found.push(node);
      for (let i = right.length - 1; i >= 0; i--) open.push([right[i] as Node, false]);
    } else {
      open.push([node, true]);
      for (let i = left.length - 1; i >= 0; i--) open.push([left[i] as Node, false]);
    }
  }
  return found;
}

function treeOf(writes: readonly Write[]): {
  readonly root: Node;
  readonly find: (id: CharacterId) => Node | undefined;
} {
  const root: Node = { character: { id: ROOT, letter: '' } };
  /** The nodes of each write, by the name of the write. */
  const typed = new Map<string, readonly Node[]>();
  for (const write of writes) {
    const nodes = charactersOf(write).map((character): Node => ({ character }));
    for (const [index, node] of nodes.entries()) if (index > 0) (nodes[index - 1] as Node).right = [node];
    typed.set(nameOf(write), nodes);
  }
  const find = (id: CharacterId): Node | undefined => {
    const end = id.lastIndexOf(' ');
    return id === ROOT ? root : typed.get(id.slice(0, end))?.[Number(id.slice(end + 1))];
  };
  for (const write of writes) {
    const { parent, side } = (write.value as Typed<Place>).place;
    const [first] = typed.get(nameOf(write)) ?? [];
    const above = find(parent);
    if (!first || !above) continue;
    const siblings = [...(above[side] ?? []), first];
    above[side] = siblings.sort((a, b) => (a.character.id < b.character.id ? -1 : 1));
  }
  return { root, find };
}
