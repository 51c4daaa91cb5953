// Reads and formats the fields of faults, for `Fault.describe`.

import { showName } from '../base/escape.js';
import type { Value } from '../history/event.js';

/** The fields of a fault in a history. In an imported history they may be missing or of any type. */
export type FaultFields = { readonly [field: string]: Value | undefined };

type Link = readonly [string, string];

/** Returns the links in a field, or undefined if it is not a list of links. */
export function linksOf(value: Value | undefined): Link[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const links = (value as readonly Value[]).filter(
    (link): link is Link =>
      Array.isArray(link) && link.length === 2 && link.every((node) => typeof node === 'string'),
  );
  return links.length === value.length ? links : undefined;
}

/** Maximum number of links that are listed individually. */
const SHOWN_LINKS = 8;

/**
 * Describes a partition as two disconnected groups or as a one-way partition if possible, and link by link otherwise.
 */
export function describeLinks(links: readonly Link[]): string {
  const targets = new Map<string, Set<string>>();
  for (const [from, to] of links) targets.set(from, (targets.get(from) ?? new Set()).add(to));
  const [from, to] = [...targets][0] as [string, Set<string>];
  const senders = [...targets].filter(([, others]) => sameMembers(others, to)).map(([node]) => node);
  const isSymmetric = [...to].every((node) => sameMembers(targets.get(node), new Set(senders)));
  if (isSymmetric && targets.size === senders.length + to.size && !to.has(from)) {
    return `${names(senders)} | ${names([...to])}`;
  }
  const isComplete = senders.length === targets.size && senders.length * to.size === links.length;
  if (isComplete && senders.every((node) => !to.has(node))) {
    return `${names(senders)} cannot reach ${names([...to])} (one way)`;
  }
  const shown = links.slice(0, SHOWN_LINKS).map(([a, b]) => `${showName(a)}↛${showName(b)}`);
  const rest = links.length - shown.length;
  return shown.join(' ') + (rest > 0 ? ` and ${rest} more links` : '');
}

/** Formats links as `n1↔n2 n3→n4`. */
export function listLinks(links: readonly Link[]): string {
  const has = (a: string, b: string): boolean => links.some(([from, to]) => from === a && to === b);
  const labels = links
    .filter(([a, b], index) => !has(b, a) || index < links.findIndex(([from, to]) => from === b && to === a))
    .map(([a, b]) => `${showName(a)}${has(b, a) ? '↔' : '→'}${showName(b)}`);
  const rest = labels.length - SHOWN_LINKS;
  return labels.slice(0, SHOWN_LINKS).join(' ') + (rest > 0 ? ` and ${rest} more` : '');
}

function sameMembers(a: ReadonlySet<string> | undefined, b: ReadonlySet<string>): boolean {
  return a !== undefined && a.size === b.size && [...a].every((member) => b.has(member));
}

function names(nodes: readonly string[]): string {
  return nodes.map((node) => showName(node)).join(' ');
}

/** Formats a field as `n1, n2`, or returns undefined if it is not a list of names. */
export function nodesOf(value: Value | undefined): string | undefined {
  if (!Array.isArray(value) || !value.every((node) => typeof node === 'string')) return undefined;
  const nodes = value as readonly string[];
  return nodes.length === 0 ? 'no node' : nodes.map((node) => showName(node)).join(', ');
}

/** Returns a `describe` function for descriptions such as `pause n1, n2`, where `pause` is the prefix. */
export function describeNodes(prefix: string): (fields: FaultFields) => string | undefined {
  return ({ nodes }) => {
    const list = nodesOf(nodes);
    return list === undefined ? undefined : `${prefix} ${list}`;
  };
}

/** Converts a fraction to a percentage with three significant digits. */
export const percentOf = (fraction: number): number => Number((fraction * 100).toPrecision(3));
