// Draws the diagrams in the porcupine-ts documentation: small histories with one row per client.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '..', 'packages', 'porcupine-ts', 'diagrams');
const UNIT = 36;
const ROW = 34;
const LEFT = 92;
const ink = '#6e7781';
const colors = { plain: '#57606a', good: '#1a7f37', bad: '#cf222e', one: '#0969da', two: '#bf8700' };

const escape = (text) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
const text = (x, y, label, { color = ink, anchor = 'start', weight = 400 } = {}) =>
  `<text x="${x}" y="${y}" fill="${color}" text-anchor="${anchor}" font-weight="${weight}">${escape(label)}</text>`;

/** Draws an operation as a labeled bar. `at` is its linearization point. */
function bar({ from, to, label, kind = 'plain', at }, y) {
  const [x, width] = [LEFT + from * UNIT, (to - from) * UNIT];
  const color = colors[kind];
  const mark =
    at === undefined ? '' : `<circle cx="${LEFT + at * UNIT}" cy="${y + 22}" r="4" fill="${color}"/>`;
  return (
    `<rect x="${x}" y="${y}" width="${width}" height="22" rx="4" fill="${color}" fill-opacity="0.14" stroke="${color}"/>` +
    text(x + width / 2, y + 15, label, { color, anchor: 'middle' }) +
    mark
  );
}

/** Writes a diagram. Each row is `{ name, bars }`, and `cuts` are the times of vertical dashed lines. */
function draw(file, { rows, cuts = [], caption }) {
  const units = Math.max(...rows.flatMap(({ bars }) => bars.map(({ to }) => to)));
  const width = Math.max(LEFT + units * UNIT + 24, caption.length * 7.2 + 20);
  const height = rows.length * ROW + 46;
  const lines = rows.map(({ name, bars }, row) => {
    const y = 10 + row * ROW;
    return text(10, y + 15, name) + bars.map((operation) => bar(operation, y)).join('');
  });
  const dashed = cuts.map((at) => {
    const x = LEFT + at * UNIT;
    return `<path d="M${x} 4V${rows.length * ROW + 6}" stroke="${ink}" stroke-dasharray="3 4"/>`;
  });
  const diagram = [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" font-family="ui-sans-serif, system-ui, sans-serif" font-size="12" role="img" aria-label="${escape(caption)}">`,
    ...dashed,
    ...lines,
    text(10, height - 14, caption, { weight: 600 }),
    '</svg>\n',
  ].join('\n');
  writeFileSync(join(folder, `${file}.svg`), diagram);
}

draw('linearizable', {
  caption: 'Linearizable: each operation takes effect at its dot.',
  rows: [
    { name: 'client 1', bars: [{ from: 0, to: 6, label: 'write 1', kind: 'one', at: 3.2 }] },
    {
      name: 'client 2',
      bars: [
        { from: 0.6, to: 2.6, label: 'read → 0', at: 1.6 },
        { from: 3.4, to: 5.4, label: 'read → 1', kind: 'one', at: 4.4 },
      ],
    },
  ],
});

draw('not-linearizable', {
  caption: 'Not linearizable: after a read returns 1, no later read may return 0.',
  rows: [
    { name: 'client 1', bars: [{ from: 0, to: 8, label: 'write 1', kind: 'one' }] },
    { name: 'client 2', bars: [{ from: 1, to: 3.4, label: 'read → 1', kind: 'one', at: 2.2 }] },
    { name: 'client 3', bars: [{ from: 4.4, to: 6.8, label: 'read → 0', kind: 'bad' }] },
  ],
});

draw('zones', {
  caption: 'Zones 1 and 2 overlap: each value would have to precede the other.',
  rows: [
    {
      name: 'client 1',
      bars: [
        { from: 0, to: 2, label: 'write 1', kind: 'one' },
        { from: 7, to: 9, label: 'read → 1', kind: 'one' },
      ],
    },
    {
      name: 'client 2',
      bars: [
        { from: 2.6, to: 4.6, label: 'write 2', kind: 'two' },
        { from: 8.4, to: 10.4, label: 'read → 2', kind: 'two' },
      ],
    },
    { name: 'zone of 1', bars: [{ from: 2, to: 7, label: 'first return … last call', kind: 'one' }] },
    { name: 'zone of 2', bars: [{ from: 4.6, to: 8.4, label: 'first return … last call', kind: 'two' }] },
  ],
});

draw('backward-zone', {
  caption: 'A backward zone (last call before first return) must not lie inside a forward zone.',
  rows: [
    {
      name: 'client 1',
      bars: [
        { from: 0, to: 2, label: 'write 1', kind: 'one' },
        { from: 8, to: 10, label: 'read → 1', kind: 'one' },
      ],
    },
    { name: 'client 2', bars: [{ from: 3.6, to: 6, label: 'write 2', kind: 'bad' }] },
    {
      name: 'zone of 1',
      bars: [{ from: 2, to: 8, label: 'no other value may occur here', kind: 'one' }],
    },
    { name: 'zone of 2', bars: [{ from: 3.6, to: 6, label: 'inside', kind: 'bad' }] },
  ],
});

draw('layers', {
  caption: 'Layers end at returns. A slot is reused after its operation returns.',
  cuts: [2.4, 4.2, 6.2, 8.6],
  rows: [
    {
      name: 'slot 0',
      bars: [
        { from: 0, to: 2.4, label: 'write 1' },
        { from: 3, to: 6.2, label: 'read → 2' },
      ],
    },
    {
      name: 'slot 1',
      bars: [
        { from: 0.8, to: 4.2, label: 'write 2' },
        { from: 5, to: 8.6, label: 'cas 2 → 3' },
      ],
    },
  ],
});

draw('unseen', {
  caption: '1 and 2 were never read, so 3 may have overwritten them in any order.',
  rows: [
    { name: 'client 1', bars: [{ from: 0, to: 6, label: 'write 1', at: 2.6 }] },
    { name: 'client 2', bars: [{ from: 0.5, to: 7, label: 'write 2', at: 2.8 }] },
    { name: 'client 3', bars: [{ from: 1, to: 5, label: 'write 3', kind: 'one', at: 3 }] },
    { name: 'client 4', bars: [{ from: 7.4, to: 9.6, label: 'read → 3', kind: 'one', at: 8.5 }] },
  ],
});

draw('queue', {
  caption: 'Not FIFO: 1 was enqueued before 2, but 2 was dequeued before 1.',
  rows: [
    {
      name: 'client 1',
      bars: [
        { from: 0, to: 2.4, label: 'enqueue 1', kind: 'one' },
        { from: 3, to: 5.4, label: 'enqueue 2', kind: 'two' },
      ],
    },
    {
      name: 'client 2',
      bars: [
        { from: 6, to: 8.8, label: 'dequeue → 2', kind: 'bad' },
        { from: 9.4, to: 12.2, label: 'dequeue → 1', kind: 'one' },
      ],
    },
  ],
});
