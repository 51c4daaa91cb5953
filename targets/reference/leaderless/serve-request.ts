import type { Body } from 'splitbrain/replica';
import { answerOf } from './answers.js';
import { isRegister, valueOf } from './cell.js';
import type { Coordinator } from './coordinator.js';

/** Carries out a client's request that any coordinator can: a read or a write. Returns false for all others. */
export function serveRequest(
  coordinator: Coordinator,
  request: Body,
  reply: (answer: Body) => void,
): boolean {
  const key = request['key'] as string;
  switch (request.type) {
    case 'read':
    case 'open': {
      const type = request.type === 'read' ? 'read_ok' : 'open_ok';
      coordinator.read(key, (outcome) =>
        reply(
          answerOf(outcome, (cell) => {
            const value = valueOf(cell);
            return isRegister(cell) ? { type, value } : { type, value, seen: cell.seen };
          }),
        ),
      );
      return true;
    }
    case 'write':
      coordinator.write(key, request['value'], (outcome) =>
        reply(answerOf(outcome, () => ({ type: 'write_ok' }))),
      );
      return true;
    case 'multi-read':
      coordinator.readMany(request['keys'] as readonly string[], (outcome) =>
        reply(answerOf(outcome, (value) => ({ type: 'multi-read_ok', value }))),
      );
      return true;
    default:
      return false;
  }
}
