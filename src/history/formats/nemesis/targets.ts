import type { Value } from '../../event.js';
import type { NemesisAction } from './action.js';
import { cured, kindIn, wordsOf } from './vocabulary.js';

/** The nodes and links that an action affected, as far as the file names them. */
export interface Targets {
  readonly nodes?: readonly string[];
  /** Directed links that were cut, each as the sender and the node that does not hear it. */
  readonly links?: readonly (readonly [from: string, to: string])[];
  /** Milliseconds by which the clock of each node was set ahead; negative if it was set back. */
  readonly offsetsMs?: { readonly [node: string]: number };
  /** The kind of target that the nemesis was given, such as `majority`. */
  readonly shape?: string;
  /** Other data of the file about the action. */
  readonly said?: Value;
}

/**
 * Finds nodes and links in an action's argument and result.
 * @param kind kind of the fault: only partitions cut links
 */
export function targetsOf({ asked, result }: NemesisAction, kind?: string): Targets {
  const shape = typeof asked === 'string' && /^[a-z][a-z-]*$/.test(asked) ? { shape: asked } : undefined;
  const links = kind === 'partition' ? (cutLinks(result) ?? cutLinks(asked)) : undefined;
  if (links) return { links, nodes: [...new Set(links.flat())].sort(), ...shape };
  const nodes = nodesIn(result) ?? nodesIn(asked);
  const offsetsMs = numbersOf(asked);
  const told = result ?? asked;
  return {
    ...(nodes && { nodes }),
    ...(nodes && offsetsMs && { offsetsMs }),
    ...shape,
    ...(!nodes && told !== null && told !== shape?.shape && { said: told }),
  };
}

const isMap = (value: Value): value is { readonly [name: string]: Value } =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/**
 * Returns the links of what Jepsen calls a grudge: for each node, those whose messages it drops. It is the value
 * itself, follows `isolated`, or stands in a text of older versions: `Cut off {:n1 #{:n2}}`.
 */
function cutLinks(value: Value): Links | undefined {
  if (typeof value === 'string') return linksInText(value);
  if (Array.isArray(value)) {
    const [word, grudge = null] = value as readonly Value[];
    return word === 'isolated' ? linksOfGrudge(grudge) : undefined;
  }
  const names = isMap(value) ? Object.entries(value).flat(2) : [];
  const isOfNodes = names.length > 0 && names.every((name) => isName(name) && isNode(name));
  return isOfNodes ? linksOfGrudge(value) : undefined;
}

type Links = NonNullable<Targets['links']>;

function linksOfGrudge(value: Value): Links | undefined {
  if (!isMap(value)) return undefined;
  const entries = Object.entries(value);
  if (!entries.every(([, others]) => Array.isArray(others) && others.every(isName))) return undefined;
  return entries.flatMap(([node, others]) =>
    (others as readonly string[]).map((from) => [from, node] as const),
  );
}

const isName = (value: Value): value is string => typeof value === 'string';

function linksInText(text: string): Links | undefined {
  if (!/^\s*cut off\b/i.test(text)) return undefined;
  const links = [...text.matchAll(/([\w.-]{1,200})"?\s+#?[{[(]([^{}[\]()]*)[}\])]/g)].flatMap(
    ([, node = '', others = '']) => (others.match(/[\w.-]+/g) ?? []).map((from) => [from, node] as const),
  );
  return links.length > 0 || /\{\s*\}/.test(text) ? links : undefined;
}

/** Returns the nodes that a value names: a node, a list of nodes, or a map by node. */
function nodesIn(value: Value): readonly string[] | undefined {
  if (!isMap(value)) return listedNodes(value);
  const told = listedNodes(value['nodes'] ?? value['node'] ?? null);
  if (told) return told;
  const entries = Object.entries(value);
  const isPerNode = entries.every(
    ([name, item]) => isNode(name) || (/^[\w.:-]+$/.test(name) && isStatus(item)),
  );
  return isPerNode && entries.length > 0 ? entries.map(([name]) => name) : undefined;
}

function listedNodes(value: Value): readonly string[] | undefined {
  const items = Array.isArray(value) ? (value as readonly Value[]) : [value];
  const nodes = items.map((item) => (isMap(item) ? (item['node'] ?? null) : item));
  const isOfNodes = nodes.length > 0 && nodes.every((node) => isName(node) && isNode(node));
  return isOfNodes ? [...new Set(nodes as readonly string[])] : undefined;
}

/**
 * Returns whether a word looks like a node, such as `n1`, `10.0.0.3` or `db-2.example.org`. Other words are kinds of
 * targets, and results.
 */
const isNode = (name: string): boolean => /^[\w.:-]+$/.test(name) && /[A-Za-z]\w*\d|\d\.\d|\w\.\w/.test(name);

/** Returns whether a value is the result for one node: `killed`, `["resumed", "java"]`. */
function isStatus(value: Value): boolean {
  const word = Array.isArray(value) ? (value[0] as Value | undefined) : value;
  if (typeof word !== 'string') return false;
  const words = wordsOf(word);
  return kindIn(words) !== undefined || words.some((word) => cured.has(word));
}

/**
 * Returns the numbers that a map has for nodes. Jepsen tells a clock nemesis in this way by how much to bump each
 * clock.
 */
function numbersOf(value: Value): { readonly [node: string]: number } | undefined {
  if (!isMap(value)) return undefined;
  const entries = Object.entries(value);
  return entries.length > 0 && entries.every(([, offset]) => typeof offset === 'number')
    ? (value as { readonly [node: string]: number })
    : undefined;
}
