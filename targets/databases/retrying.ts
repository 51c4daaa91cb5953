import { setTimeout as sleep } from 'node:timers/promises';
import { Refused } from 'splitbrain';

/** Milliseconds between two attempts. */
const PAUSE_MS = 100;

/**
 * Repeats an attempt of unknown outcome until one succeeds, as drivers do whose retries are on. Rejects when the signal is aborted.
 * @throws Refused only if the first attempt is refused: a later refusal says nothing about the attempts before it
 */
export async function retrying<Result>(attempt: () => Promise<Result>, signal: AbortSignal): Promise<Result> {
  for (let isFirst = true; ; isFirst = false) {
    try {
      return await attempt();
    } catch (error) {
      if (isFirst && error instanceof Refused) throw error;
    }
    await sleep(PAUSE_MS, undefined, { signal });
  }
}
