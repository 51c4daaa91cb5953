import { type Body, type Host, type Replica, withGlobalsOf } from 'splitbrain';

/** A text document in a CRDT library. */
export interface SharedText {
  read(): string;
  /** Inserts characters at an index. */
  type(index: number, characters: string): void;
  /** Deletes characters, starting at an index. */
  erase(index: number, length: number): void;
  /** Serializes the full state, for gossip and for crash recovery. */
  save(): string;
  /** Merges a state that `save` returned. */
  merge(saved: string): void;
}

/** Interval between two gossip messages, in milliseconds. */
const GOSSIP_INTERVAL_MS = 50;

/**
 * Starts a replica that persists its documents and periodically gossips them to a random peer.
 * @param create creates an empty document; `author` is a unique replica ID
 */
export function textReplica(host: Host, create: (author: number) => SharedText): Replica {
  // The libraries read the clock and random numbers, which must come from the host for a run to be reproducible.
  const replica = withGlobalsOf(host, () => start(host, create));
  return { receive: (from, body) => withGlobalsOf(host, () => replica.receive(from, body)) };
}

function start(host: Host, create: (author: number) => SharedText): Replica {
  const texts = new Map<string, SharedText>();
  const textOf = (key: string): SharedText => {
    const known = texts.get(key) ?? create(Math.floor(host.random() * 2 ** 31));
    texts.set(key, known);
    return known;
  };
  const persist = (key: string): void =>
    host.disk.append('texts', `${JSON.stringify([key, textOf(key).save()])}\n`);

  const lines = host.disk.read('texts').split('\n');
  // A crash may have truncated the last line.
  const torn = lines.pop() ?? '';
  if (torn !== '') host.disk.truncate('texts', lines.join('\n').length + (lines.length > 0 ? 1 : 0));
  for (const line of lines) {
    const [key, saved] = JSON.parse(line) as [string, string];
    textOf(key).merge(saved);
  }

  const others = host.nodes.filter((node) => node !== host.id);
  const gossip = (): void => {
    const peer = others[Math.floor(host.random() * others.length)];
    const saved = [...texts].map(([key, text]) => [key, text.save()]);
    if (peer !== undefined) host.send(peer, { type: 'texts', texts: saved });
    host.after(GOSSIP_INTERVAL_MS, () => withGlobalsOf(host, gossip));
  };
  gossip();

  return {
    receive(from, body) {
      const reply = (response: Body): void => host.send(from, { ...response, in_reply_to: body.msg_id });
      const key = body['key'] as string;
      if (body.type === 'texts') {
        for (const [name, saved] of body['texts'] as [string, string][]) textOf(name).merge(saved);
      } else if (body.type === 'read') {
        reply({ type: 'read_ok', value: texts.get(key)?.read() ?? null });
      } else if (body.type === 'inspect') {
        const value = Object.fromEntries([...texts].map(([name, text]) => [name, { value: text.read() }]));
        reply({ type: 'inspect_ok', value });
      } else {
        const value = edit(textOf(key), body);
        persist(key);
        host.disk.sync('texts', () =>
          reply(
            value === undefined
              ? { type: 'error', code: 20, text: 'nothing to erase' }
              : { type: 'ok', value },
          ),
        );
      }
    },
  };
}

/** Types or erases a word at the relative position `at`. Returns the word, or undefined if there is nothing to erase. */
function edit(text: SharedText, { type, value }: Body): string | undefined {
  const { at, text: typed = '' } = value as { at: number; text?: string };
  const words = text.read().match(/[^ ]+ ?| /g) ?? [];
  const before =
    type === 'type'
      ? Math.round(at * words.length)
      : Math.min(words.length - 1, Math.floor(at * words.length));
  const offset = words.slice(0, before).join('').length;
  if (type === 'type') {
    text.type(offset, typed);
    return typed;
  }
  const word = words[before];
  if (word !== undefined) text.erase(offset, word.length);
  return word;
}
