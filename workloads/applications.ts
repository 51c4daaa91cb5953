// Workloads that model an application, with an invariant that its users would notice.

import { defineWorkload, fc, type OperationDraft, z } from 'splitbrain';
import {
  anyKey,
  anyNode,
  fraction,
  fromSampler,
  hotFraction,
  inspectOnly,
  keyCount,
  keySampler,
  mixed,
  operation,
  readFraction,
  skipRecordDraw,
  uniqueValue,
  uniqueWrite,
  weightOf,
  withProbability,
} from './building-blocks.js';

/**
 * Users sign up, get an auto-increment ID, and look up their row by that ID in an external cache. In GitHub's incident of
 * September 2012, IDs were reused after a failover, and users saw each other's data.
 */
export const autoIncrement = defineWorkload({
  name: 'auto-increment',
  summary: 'inserts with auto-increment IDs, and lookups by ID in an external cache',
  options: z.strictObject({
    keys: keyCount('tables', 2, { max: 100 }),
    lookups: fraction('operations that are lookups', 0.5),
  }),
  operations: ['insert', 'look-up', 'read', 'inspect'],
  guarantees: ['convergence', 'liveness', 'unique-ids', 'own-row'],
  step({ nodeCount, keys, options }) {
    const destination = { key: anyKey(keys), node: anyNode(nodeCount) };
    return mixed(options.lookups, operation('look-up', destination), uniqueWrite('insert', destination));
  },
});

/**
 * Clients acquire a lock, write to the resource that it protects, and release it. Some stall while they hold the lock, like
 * a process in a long garbage collection pause.
 */
export const lock = defineWorkload({
  name: 'lock',
  summary: 'clients that acquire a lock, write under it and release it, and may stall while they hold it',
  options: z.strictObject({
    keys: keyCount('locks', 5, { max: 100 }),
    stalls: fraction('lock holders that stall and then write again', 0.2),
    stallMs: z.number().min(1).default(500).describe('maximum duration of a stall, in milliseconds'),
  }),
  operations: ['acquire', 'fenced-write', 'release', 'read', 'inspect'],
  guarantees: ['convergence', 'liveness', 'mutual-exclusion', 'fencing'],
  step: ({ nodeCount, keys, options }) =>
    fc
      .record({
        key: anyKey(keys),
        node: anyNode(nodeCount),
        stalls: withProbability(options.stalls),
        afterMs: fc.integer({ min: 1, max: Math.ceil(options.stallMs) }),
      })
      .map(({ key, node, stalls, afterMs }) => {
        const write = { f: 'fenced-write', key, node, value: uniqueValue };
        const writes = stalls ? [write, { ...write, afterMs }] : [write];
        return [{ f: 'acquire', key, node }, ...writes, { f: 'release', key, node }];
      }),
});

const functionCalls = ['write-now', 'write-sysdate', 'write-random', 'write-uuid'];
const inserts = ['insert', 'audited-insert'];

/** SQL statements that may be nondeterministic under statement-based replication. */
export const statements = defineWorkload({
  name: 'statements',
  summary:
    'SQL statements with nondeterministic functions, increments, auto-increment IDs, UPDATE … LIMIT 1 and a trigger',
  options: z.strictObject({
    keys: keyCount('tables', 5),
    hot: hotFraction,
    adds: fraction('statements that are increments, which are not idempotent', 0.1),
    registers: fraction('operations that read or write a separate register', 0),
  }),
  operations: ['read', 'write', 'inspect', 'add', ...functionCalls, ...inserts, 'update-one'],
  guarantees: ['convergence', 'liveness'],
  step({ nodeCount, keys, options }) {
    const table = { key: anyKey(keys, options.hot), node: anyNode(nodeCount) };
    const nondeterministic = fc.oneof(
      fc.record({ f: fc.constantFrom(...functionCalls), ...table }),
      // Many rows have the same value, so that `update-one` has several rows to choose from.
      fc.record({ f: fc.constantFrom(...inserts), value: fc.constantFrom('free', 'taken'), ...table }),
      fc.record({
        f: fc.constant('update-one'),
        value: fc.constant({ from: 'free', to: 'taken' }),
        ...table,
      }),
    );
    const increment = fc.record({ f: fc.constant('add'), value: fc.constant(1), ...table });
    const statement = mixed(options.adds, increment, nondeterministic);
    if (options.registers === 0) return statement;
    const register = { ...table, key: table.key.map((name) => `registers/${name}`) };
    return mixed(
      options.registers,
      fc.oneof(operation('read', register), uniqueWrite('write', register)),
      statement,
    );
  },
});

/** Users open a page, edit it and save it. `open` returns all concurrent versions, and the next `save` replaces them. */
export const wiki = defineWorkload({
  name: 'wiki',
  summary: 'wiki pages that users open, edit and save concurrently',
  options: z.strictObject({
    keys: keyCount('pages', 5),
    saves: fraction('opened pages that are saved', 0.6),
    thinkMs: z
      .number()
      .min(0)
      .default(50)
      .describe('maximum think time between opening and saving, in milliseconds'),
  }),
  operations: ['open', 'save', 'inspect'],
  guarantees: ['convergence', 'liveness', 'informed-overwrites'],
  final: [...inspectOnly, { f: 'open', each: 'key' }],
  step: ({ client, nodeCount, keys, options }) =>
    fc
      .record({
        key: anyKey(keys),
        isSaved: withProbability(options.saves),
        afterMs: fc.integer({ min: 0, max: Math.ceil(options.thinkMs) }),
      })
      .map(({ key, isSaved, afterMs }) => {
        const open = { f: 'open', key, node: client % nodeCount };
        return isSaved ? [open, { ...open, f: 'save', value: uniqueValue, afterMs }] : [open];
      }),
});

/** Users book meeting rooms. Bookings of the same room must not overlap. */
export const bookings = defineWorkload({
  name: 'bookings',
  summary: 'bookings of meeting rooms for one or two hours',
  options: z.strictObject({
    keys: keyCount('rooms', 5),
    reads: readFraction(0.2),
    hours: z.int().min(2).default(200).describe('number of hours that can be booked'),
  }),
  operations: ['read', 'book', 'inspect'],
  guarantees: ['convergence', 'liveness', 'no-double-booking'],
  step({ client, nodeCount, keys, options }) {
    const room = { key: anyKey(keys), node: fc.constant(client % nodeCount) };
    const value = fc
      .tuple(fc.nat({ max: options.hours - 2 }), fc.integer({ min: 1, max: 2 }))
      .map(([from, length]) => ({ from, to: from + length }));
    return mixed(
      options.reads,
      operation('read', room),
      fc.record({ f: fc.constant('book'), ...room, value }),
    );
  },
});

/** Collaborative text editing. Each edit types or erases a whole word; `at` is its relative position, from 0 to 1. */
export const text = defineWorkload({
  name: 'text',
  summary: 'collaborative editing: several users type and erase words in shared documents',
  options: z.strictObject({
    keys: keyCount('documents', 5, { max: 100 }),
    reads: readFraction(0.3),
    deletions: fraction('operations that erase a word', 0.2),
  }),
  operations: ['read', 'type', 'erase', 'inspect'],
  guarantees: ['convergence', 'liveness', 'intention-preservation'],
  step({ client, nodeCount, keys, options }) {
    const [reads, deletions] = [weightOf(options.reads), weightOf(options.deletions)];
    const insertions = weightOf(Math.max(0, 1 - options.reads - options.deletions));
    const sampleKey = keySampler(keys);
    const node = client % nodeCount;
    return fromSampler((random): OperationDraft => {
      const choice = random.nextInt(0, reads + deletions + insertions - 1);
      const key = sampleKey(random);
      // Two thirds of the edits are at the end of the document.
      const position = choice < reads || random.nextInt(0, 2) < 2 ? 1 : random.nextInt(0, 100) / 100;
      skipRecordDraw(random);
      if (choice < reads) return { f: 'read', key, node };
      if (choice < reads + deletions) return { f: 'erase', key, node, value: { at: position } };
      return { f: 'type', key, node, value: (unique) => ({ text: `w${unique} `, at: position }) };
    });
  },
});
