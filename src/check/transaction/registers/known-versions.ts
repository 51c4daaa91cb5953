import { lowerBound } from '../../../base/binary-search.js';
import { type Dependency, PRECEDES, READS } from '../dependencies.js';
import type { Excerpt, Version } from './excerpt.js';

/** The writes that a transaction must not miss: those of earlier transactions of a session, or those that these had read. */
export interface Past {
  /** Its own session, or those of the transactions from which it has read. */
  readonly of: 'reader' | 'writers';
  readonly what: 'wrote' | 'read';
}

/** The versions of a register that a session knew, in the order in which it came to know them. */
export interface Line {
  readonly versions: number[];
  /** For each the first member that wrote it, or read from its writer. */
  readonly members: number[];
  /** Place of each version. */
  readonly places: Map<number, number>;
}

/** The versions of registers that each session knew, and since when. Versions and members of an excerpt are given by their numbers. */
export class KnownVersions {
  /** Versions of all registers. */
  readonly versions: readonly Version[];
  /** For each version the one that its register had at first. */
  readonly initial: readonly number[];
  readonly #excerpt: Excerpt;
  readonly #past: Past;
  /** For each member the versions that it wrote, and those of others that it read. */
  readonly #written: readonly number[][];
  readonly #read: readonly number[][];
  /** For each member those of its session. */
  readonly #sessions: readonly (readonly number[])[];
  /** Lines of each session, named by its first member, for each register, named by its initial version. */
  readonly #lines = new Map<number, Map<number, Line>>();

  constructor(excerpt: Excerpt, past: Past) {
    const { members, registers, transactions } = excerpt;
    this.#excerpt = excerpt;
    this.#past = past;
    this.versions = registers.flat();
    this.initial = registers.reduce<number[]>((all, versions) => {
      const start = all.length;
      for (const _ of versions) all.push(start);
      return all;
    }, []);
    this.#written = members.map(() => []);
    this.#read = members.map(() => []);
    for (const [version, { by, readings }] of this.versions.entries()) {
      this.#written[by]?.push(version);
      if (by >= 0) for (const { by: reader } of readings) this.#read[reader]?.push(version);
    }
    const sessions = new Map<number, number[]>();
    this.#sessions = members.map((one, member) => {
      const process = transactions.operations[one]?.process as number;
      const session = sessions.get(process) ?? [];
      sessions.set(process, session);
      session.push(member);
      return session;
    });
    for (const member of members.keys()) this.#learn(member);
  }

  get lines(): readonly Line[] {
    return [...this.#lines.values()].flatMap((lines) => [...lines.values()]);
  }

  /** Returns the versions of a register that a reader must not miss: on each line the first `count`. */
  linesFor(reader: number, register: number): readonly { readonly line: Line; readonly count: number }[] {
    return this.#pastsOf(reader).flatMap(({ member, end }) => {
      const line = this.#linesOf(member).get(register);
      if (!line) return [];
      const count = lowerBound(line.members, end);
      return count > 0 ? [{ line, count }] : [];
    });
  }

  /** Returns the version of a register that a member wrote itself. */
  ownVersion(member: number, register: number): number | undefined {
    return this.#written[member]?.find((version) => this.initial[version] === register);
  }

  /** Returns the dependencies by which a reader must not miss what a member wrote. */
  whyKnown(writer: number, reader: number): readonly Dependency[] {
    for (const { member, end } of this.#pastsOf(reader)) {
      const seen = member === reader ? [] : [this.#reads(member, reader)];
      for (const one of this.#sessions[member] ?? []) {
        if (one >= end) break;
        const before = one === member ? [] : [this.dependency(one, member, PRECEDES, -1)];
        if (this.#past.what === 'wrote' && one === writer) return [...before, ...seen];
        if (this.#past.what === 'read' && this.#writersReadBy(one).includes(writer))
          return [this.#reads(writer, one), ...before, ...seen];
      }
    }
    return [];
  }

  /** Adds what a member wrote, or what those wrote from which it read, to what its session knows. */
  #learn(member: number): void {
    const writers = this.#past.what === 'wrote' ? [member] : this.#writersReadBy(member);
    const lines = this.#linesOf(member);
    for (const writer of writers) {
      for (const version of this.#written[writer] ?? []) {
        const register = this.initial[version] as number;
        let line = lines.get(register);
        if (!line) lines.set(register, (line = { versions: [], members: [], places: new Map() }));
        if (line.places.has(version)) continue;
        line.places.set(version, line.versions.length);
        line.versions.push(version);
        line.members.push(member);
      }
    }
  }

  #linesOf(member: number): Map<number, Line> {
    const session = this.#sessions[member]?.[0] as number;
    let lines = this.#lines.get(session);
    if (!lines) this.#lines.set(session, (lines = new Map<number, Line>()));
    return lines;
  }

  /** Returns members whose sessions a reader must know, up to but not including the member `end`. */
  #pastsOf(reader: number): readonly { readonly member: number; readonly end: number }[] {
    if (this.#past.of === 'reader') return [{ member: reader, end: reader }];
    // The reads of the writer itself count, its writes do not: whoever reads from it may still miss a part of them.
    const more = this.#past.what === 'read' ? 1 : 0;
    return this.#writersReadBy(reader).map((member) => ({ member, end: member + more }));
  }

  #writersReadBy(reader: number): readonly number[] {
    const writers = this.#read[reader]?.map((version) => this.versions[version]?.by as number);
    return [...new Set(writers)];
  }

  #reads(writer: number, reader: number): Dependency {
    const version = this.#read[reader]?.find((one) => this.versions[one]?.by === writer) as number;
    return this.dependency(writer, reader, READS, this.versions[version]?.step as number);
  }

  /** Returns a dependency between two members. */
  dependency(from: number, to: number, kind: number, step: number): Dependency {
    const { members } = this.#excerpt;
    return { from: members[from] as number, to: members[to] as number, kind, step };
  }
}
