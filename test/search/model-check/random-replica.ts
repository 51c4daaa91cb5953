import type { Host, Replica } from '../../../src/api/host.js';

/** An action that a random replica takes when it receives a message. */
export type Action =
  | { readonly do: 'set' | 'note' | 'timer'; readonly to: number }
  | { readonly do: 'send'; readonly to: number; readonly type: number }
  | { readonly do: 'sync' | 'answer' };

/** The program of a random replica, by message type and state. */
export type Program = readonly (readonly (readonly Action[])[])[];

/** A sum kept in private fields, by sender. */
class Memory {
  readonly #notes = new Map<string, number>();
  #count = 0;

  note(from: string, number: number): void {
    this.#notes.set(from, number);
    this.#count = (this.#count + 1) % 2;
  }

  get #sum(): number {
    return [...this.#notes.values()].reduce((sum, value) => sum + value, 0);
  }

  get value(): number {
    return 10 * this.#sum + this.#count;
  }
}

/** Starts a replica whose program is given in its options. It keeps state in every place where JavaScript allows it. */
export function start(host: Host, { program }: { readonly program: Program }): Replica {
  const memory = new Memory();
  const waiting: (() => void)[] = [];
  let state = host.disk.read('log').length % 3;
  const own = host.nodes.indexOf(host.id);
  const next = function (this: { by: number }): void {
    state = (state + this.by) % 3;
  };

  const run = (from: string, action: Action, hops: number): void => {
    switch (action.do) {
      case 'set':
        state = action.to;
        break;
      case 'note':
        memory.note(from, action.to);
        break;
      case 'timer':
        host.after(10 * action.to, next.bind({ by: 1 }));
        break;
      case 'send':
        if (hops < 2) {
          const to = host.nodes[(own + action.to) % host.nodes.length] as string;
          host.send(to, { type: String(action.type), hops: hops + 1 });
        }
        break;
      case 'sync':
        host.disk.append('log', '.');
        host.disk.sync('log', () => {
          state = (state + 1) % 3;
        });
        break;
      case 'answer':
        for (const respond of waiting.splice(0)) respond();
    }
  };
  return {
    receive(from, { type, msg_id: id, hops = 0 }) {
      if (id !== undefined) {
        waiting.push(() =>
          host.send(from, { type: 'ok', in_reply_to: id, value: 100 * state + memory.value }),
        );
      }
      const number = id === undefined ? Number(type) : 0;
      for (const action of program[number]?.[state] ?? []) run(from, action, hops as number);
    },
  };
}
