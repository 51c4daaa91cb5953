import { companions, type Explainer, type Narrative, openingActor } from '../../api/explainer.js';
import { olderValue, orderOfConclusion, withOrder } from '../../api/version-order.js';
import { say, strong } from '../../base/sentence.js';
import type { Operation } from '../../history/operation.js';
import { isOlder, type Version } from './register.js';
import type { Read, Registers } from './registers.js';

/** The write of a register that each session invoked last, among those that are acknowledged so far. */
type BySession = Map<number | string, Version>;

/** A read of a version that is older than a write of its own session. */
export interface MissedWrite {
  readonly read: Read;
  readonly returned: Version;
  readonly written: Version;
}

/**
 * Finds reads of versions older than a write of their own session that had been acknowledged before they began.
 * @param sessionOf returns the session of an operation; several processes of one session may run at the same time
 * @returns the missed writes, and the number of reads before which there was such a write
 */
export function findMissedWrites(
  { byKey, versions, reads }: Registers,
  sessionOf: (operation: Operation) => number | string,
): { readonly missed: readonly MissedWrite[]; readonly checked: number } {
  const acknowledged = versions
    .filter((version) => version.acknowledged < Infinity)
    .sort((a, b) => a.acknowledged - b.acknowledged);
  const missed: MissedWrite[] = [];
  let checked = 0;
  const own = Array.from(byKey, (): BySession => new Map());
  let noted = 0;
  for (const read of reads) {
    for (
      let next = acknowledged[noted];
      next && next.acknowledged < read.operation.index;
      next = acknowledged[++noted]
    ) {
      noteOwnWrite(own[next.register.number] as BySession, next, sessionOf(next.write as Operation));
    }
    const written = own[read.register.number]?.get(sessionOf(read.operation));
    if (!written) continue;
    checked++;
    if (read.version && isOlder(read.version, written))
      missed.push({ read, returned: read.version, written });
  }
  return { missed, checked };
}

/**
 * Remembers a session's own write. The one that was invoked last suffices, because a version older than another write
 * of the session is older than that one too.
 */
function noteOwnWrite(bySession: BySession, version: Version, session: number | string): void {
  const before = bySession.get(session);
  if (!before || before.invoked < version.invoked) bySession.set(session, version);
}

/** A client's read did not return its own acknowledged write. */
export function ownWriteMissed(explainer: Explainer): Narrative | undefined {
  const { conclusion } = explainer;
  if (!conclusion) return undefined;
  const { read, newer: write } = conclusion;
  return {
    sentence: say`${openingActor(write)} wrote ${explainer.pair(write.input, write)} (${explainer.acknowledged(write)}). At ${explainer.at(read.invokedAt)} it read ${explainer.key}${companions(read, explainer.anomaly.key)} and got ${olderValue(explainer, read)}: ${strong('its own write had vanished.')}`,
    ...withOrder(orderOfConclusion(explainer)),
  };
}
