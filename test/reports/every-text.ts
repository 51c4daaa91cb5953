type Path = readonly (string | number)[];

/** Fields that contain names chosen by others. */
const open = new Set([
  'options',
  'workloadOptions',
  'environment',
  'clocks',
  'facts',
  'input',
  'output',
  'value',
  'holds',
]);

/** A text within a value, or the name of a field that others may choose. */
export interface TextField {
  /**
   * Path of the text, such as `plan.options.w` or `history.operations.0.key`; for a name it is `plan.options.w (name)`.
   */
  readonly name: string;
  /** Returns the whole value with another text in this field. */
  readonly with: (text: string) => unknown;
}

/** Lists every text within a value; of a list only those in its first and its last member. */
export function everyText(whole: unknown): TextField[] {
  const fields: TextField[] = [];
  const walk = (value: unknown, path: Path): void => {
    if (typeof value === 'string') {
      fields.push({ name: path.join('.'), with: (text) => replaced(whole, path, () => text) });
    } else if (Array.isArray(value)) {
      for (const index of new Set([0, value.length - 1]))
        if (index >= 0) walk(value[index] as unknown, [...path, index]);
    } else if (typeof value === 'object' && value !== null) {
      for (const [field, inside] of Object.entries(value as Record<string, unknown>)) {
        walk(inside, [...path, field]);
        if (!open.has(String(path.at(-1)))) continue;
        fields.push({
          name: `${[...path, field].join('.')} (name)`,
          with: (text) => replaced(whole, path, (object) => ({ ...(object as object), [text]: inside })),
        });
      }
    }
  };
  walk(whole, []);
  return fields;
}

function replaced(whole: unknown, [first, ...rest]: Path, by: (old: unknown) => unknown): unknown {
  if (first === undefined) return by(whole);
  if (Array.isArray(whole)) {
    return whole.map((item: unknown, index) => (index === first ? replaced(item, rest, by) : item));
  }
  const object = whole as Record<string, unknown>;
  return { ...object, [first]: replaced(object[first], rest, by) };
}
