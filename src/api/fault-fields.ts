import { showName } from '../base/escape.js';
import type { Value } from '../history/event.js';

/** Fields of a fault in a history. Histories from elsewhere may lack some, or have others. */
export type FaultFields = { readonly [field: string]: Value | undefined };

type Link = readonly [string, string];

/** Returns the links in a field; undefined if it is not a list of links. */
export function linksOf(value: Value | undefined): Link[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const links = (value as readonly Value[]).filter(
    (link): link is Link =>
      Array.isArray(link) && link.length === 2 && link.every((node) => typeof node === 'string'),
  );
  return links.length === value.length ? links : undefined;
}

/** Maximum number of links that are listed one by one. */
const SHOWN_LINKS = 8;

/**
 * Describes links that are cut: as two groups that cannot reach each other, as one group that the other does not hear, or
 * one by one.
 */
export function describeLinks(links: readonly Link[]): string {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of links) targets.set(from, (targets.get(from) ?? new Set()).add(to));
  const [from, to] = [...targets][0] as [string, Set<string>];
  const sameTargets = [...targets].filter(([, others]) => sameMembers(others, to)).map(([node]) => node);
  const pairs = sameTargets.length * to.size;
  const back = [...to].every((node) => sameMembers(targets.get(node), new Set(sameTargets)));
  if (back && targets.size === sameTargets.length + to.size && !to.has(from)) {
    return `${names(sameTargets)} | ${names([...to])}`;
  }
  if (
    sameTargets.length === targets.size &&
    pairs === links.length &&
    sameTargets.every((node) => !to.has(node))
  ) {
    return `${names([...to])} cannot hear ${names(sameTargets)} (one way)`;
  }
  const shown = links.slice(0, SHOWN_LINKS).map(([a, b]) => `${showName(a)}↛${showName(b)}`);
  const rest = links.length - shown.length;
  return shown.join(' ') + (rest > 0 ? ` and ${rest} more links` : '');
}

/** Lists links: `n1↔n2 n3→n4`. */
export function listLinks(links: readonly Link[]): string {
  const there = (a: string, b: string): boolean => links.some(([from, to]) => from === a && to === b);
  const words = links
    .filter(
      ([a, b], index) => !there(b, a) || index < links.findIndex(([from, to]) => from === b && to === a),
    )
    .map(([a, b]) => `${showName(a)}${there(b, a) ? '↔' : '→'}${showName(b)}`);
  const rest = words.length - SHOWN_LINKS;
  return words.slice(0, SHOWN_LINKS).join(' ') + (rest > 0 ? ` and ${rest} more` : '');
}

function sameMembers(a: ReadonlySet<string> | undefined, b: ReadonlySet<string>): boolean {
  return a !== undefined && a.size === b.size && [...a].every((member) => b.has(member));
}

function names(nodes: readonly string[]): string {
  return nodes.map((node) => showName(node)).join(' ');
}

/** Lists nodes, such as `n1, n2`; returns undefined when the field is not a list of names. */
export function nodesOf(value: Value | undefined): string | undefined {
  if (!Array.isArray(value) || !value.every((node) => typeof node === 'string')) return undefined;
  const nodes = value as readonly string[];
  return nodes.length === 0 ? 'no node' : nodes.map((node) => showName(node)).join(', ');
}

/**
 * Returns a description for faults of some nodes, such as `pause n1, n2`.
 * @param words the text before the names
 */
export function describeNodes(words: string): (fields: FaultFields) => string | undefined {
  return ({ nodes }) => {
    const whose = nodesOf(nodes);
    return whose === undefined ? undefined : `${words} ${whose}`;
  };
}

/** Returns a probability in percent, with three digits. */
export const percentOf = (share: number): number => Number((share * 100).toPrecision(3));
