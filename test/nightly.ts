/**
 * Whether `SPLITBRAIN_NIGHTLY` is set. Sweeps over many seeds or configurations then run in full. Otherwise they run a
 * sample, which is always the same, so that a result does not depend on luck.
 */
export const isNightly = process.env['SPLITBRAIN_NIGHTLY'] !== undefined;
