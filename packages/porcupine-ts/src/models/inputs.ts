// The inputs and outputs that models share with their decision procedures.

/** Operations of a register. */
export type RegisterInput<Value> =
  | { readonly f: 'read' }
  | { readonly f: 'write'; readonly value: Value }
  | { readonly f: 'cas'; readonly expected: Value; readonly value: Value };

/** The value for a `read`, whether it succeeded for a `cas`, and `null` for a `write`. */
export type RegisterOutput<Value> = Value | boolean | null;

/** Operations of a key-value store. */
export type KeyValueInput =
  | { readonly f: 'get' | 'delete'; readonly key: string }
  | { readonly f: 'put' | 'append'; readonly key: string; readonly value: string }
  | { readonly f: 'cas'; readonly key: string; readonly expected: string | null; readonly value: string };

/** The value for a `get`, whether it succeeded for a `cas`, and otherwise `null`. */
export type KeyValueOutput = string | boolean | null;
