const BEAT_MS = 50;

/**
 * Minimum time between two beats after which the process counts as having stood still: it was stopped, or got no
 * processor time.
 */
const STALL_MS = 300;

/**
 * Notices when this process stands still: a timer that is due every 50 ms then fires late.
 * @param stood called each time, with the milliseconds that the process stood still
 * @returns a function that stops the timer
 */
export function startHeartbeat(stood: (ms: number) => void): () => void {
  let last = performance.now();
  const timer = setInterval(() => {
    const now = performance.now();
    const late = now - last - BEAT_MS;
    last = now;
    if (late >= STALL_MS) stood(Math.round(late));
  }, BEAT_MS);
  timer.unref();
  return () => clearInterval(timer);
}
