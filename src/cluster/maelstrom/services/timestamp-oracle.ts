import { ErrorCode } from '../../../api/message.js';
import type { Service } from './service.js';

/** `lin-tso`: a timestamp oracle. It returns whole numbers from 0, each greater than all before. */
export function timestampOracle(): Service {
  let next = 0;
  return {
    answer: (_from, { type }) =>
      type === 'ts'
        ? { type: 'ts_ok', ts: next++ }
        : { type: 'error', code: ErrorCode.notSupported, text: `expected ts, but got ${type}` },
  };
}
