/** The part of a Babel node that is used here. */
interface Node {
  readonly type: string;
  readonly [field: string]: unknown;
}

/** The part of a Babel path that is used here. */
interface Path {
  readonly node: Node;
  readonly key: string | number;
  readonly parentPath: Path | null;
  readonly scope: Scope;
  traverse(visitor: Visitor): void;
  replaceWith(node: Node): void;
  unshiftContainer(name: string, node: Node): void;
  skip(): void;
}

interface Scope {
  readonly block: Node;
  readonly bindings: Readonly<Record<string, Binding>>;
}

interface Binding {
  readonly referencePaths: readonly Path[];
  readonly constantViolations: readonly Path[];
}

type Visit = (path: Path) => void;
type Visitor = Readonly<Record<string, Visit | { readonly exit: Visit }>>;

/** Makes nodes: `types.identifier('x')`. */
type Types = Readonly<Record<string, (...parts: readonly unknown[]) => Node>>;

/** Names of what prepared code calls, as it is given them. */
export const given = { see: '$see', bind: '$bind', seen: '$seen' } as const;

const isArrow = ({ type }: Node): boolean => type === 'ArrowFunctionExpression';
const isFunction = ({ type }: Node): boolean => /Function|^(Object|Class(Private)?)Method$/.test(type);

/** Variables that functions use of those around them, by the functions' nodes. `this` and `arguments` are among them. */
function capturedVariables(program: Path): Map<Node, Set<string>> {
  const captured = new Map<Node, Set<string>>();
  const add = (action: Node, name: string): void => {
    const names = captured.get(action) ?? new Set();
    captured.set(action, names.add(name));
  };
  const scopes = new Set<Scope>();
  const ofArrows = (path: Path, name: string): void => {
    for (let at = path.parentPath; at && !/^Class.*Property$/.test(at.node.type); at = at.parentPath) {
      if (isArrow(at.node)) add(at.node, name);
      else if (isFunction(at.node)) return;
    }
  };
  program.traverse({
    Scopable: ({ scope }) => void scopes.add(scope),
    ThisExpression: (path) => ofArrows(path, 'this'),
    Super: (path) => ofArrows(path, 'this'),
    Identifier(path) {
      if (path.node['name'] === 'arguments') ofArrows(path, 'arguments');
    },
  });
  scopes.delete(program.scope);
  for (const { block, bindings } of scopes) {
    for (const [name, { referencePaths, constantViolations }] of Object.entries(bindings)) {
      for (const use of [...referencePaths, ...constantViolations]) {
        for (let at: Path | null = use; at && at.node !== block; at = at.parentPath) {
          if (isFunction(at.node)) add(at.node, name);
        }
      }
    }
  }
  return captured;
}

/** Returns the private names that each class declares. */
function privateNames(program: Path): Map<Node, Set<string>> {
  const names = new Map<Node, Set<string>>();
  program.traverse({
    ClassBody({ node }) {
      const keys = (node['body'] as readonly Node[]).map(({ key }) => key as Node | undefined);
      const own = keys.flatMap((key) => (key?.type === 'PrivateName' ? [nameOf(key)] : []));
      names.set(node, new Set(own));
    },
  });
  return names;
}

const nameOf = (privateName: Node): string => (privateName['id'] as Node)['name'] as string;

/**
 * A plugin for Babel that makes the state of objects and functions visible, without changing what the code does. Functions
 * tell which variables they have captured (`see`), private fields become fields whose names are symbols, and classes are
 * marked as `seen`.
 */
export const seeClosures = ({ types: t }: { readonly types: Types }): unknown => {
  const make = (kind: string, ...parts: readonly unknown[]): Node => (t[kind] as Types[string])(...parts);
  const name = (text: string): Node => make('identifier', text);
  return {
    visitor: {
      Program(program: Path) {
        const captured = capturedVariables(program);
        const own = new Set<Node>();
        const symbols = new Map<string, Node>();
        const classes = [...privateNames(program)];
        let sites = 0;

        /** Returns the symbol that takes the place of a private name. */
        const symbolOf = (privateName: Node, path: Path): Node => {
          const field = nameOf(privateName);
          let home = -1;
          for (let at: Path | null = path; at && home < 0; at = at.parentPath) {
            const { node } = at;
            home = classes.findIndex(([body, names]) => body === node && names.has(field));
          }
          const symbol = `$${field}_${home}`;
          symbols.set(symbol, make('stringLiteral', field));
          return name(symbol);
        };

        /** Returns `$see(action, site, count, (at) => at === 0 ? a : b)`. */
        const seen = (action: Node, of: Node): Node => {
          own.add(action);
          const names = [...(captured.get(of) ?? [])].sort();
          const values = names.map((one) => (one === 'this' ? make('thisExpression') : name(one)));
          const read = values.reduceRight<Node>(
            (rest, value, at) =>
              make(
                'conditionalExpression',
                make('binaryExpression', '===', name('$at'), make('numericLiteral', at)),
                value,
                rest,
              ),
            make('identifier', 'undefined'),
          );
          const reader = make('arrowFunctionExpression', [name('$at')], read);
          own.add(reader);
          const [site, count] = [++sites, names.length].map((number) => make('numericLiteral', number));
          return make('callExpression', name(given.see), [action, site, count, reader]);
        };

        const wrap: Visit = (path) => {
          if (own.has(path.node)) return;
          path.replaceWith(seen(path.node, path.node));
        };

        program.traverse({
          PrivateName: {
            exit(path) {
              const parent = path.parentPath as Path;
              const symbol = symbolOf(path.node, path);
              const { node } = parent;
              if (/^(Optional)?MemberExpression$/.test(node.type)) {
                (node as { computed?: unknown }).computed = true;
                path.replaceWith(symbol);
              } else if (node.type === 'BinaryExpression') path.replaceWith(symbol);
            },
          },
          ClassPrivateProperty: {
            exit(path) {
              const { key, value, static: isStatic } = path.node;
              const symbol = symbolOf(key as Node, path);
              path.replaceWith(make('classProperty', symbol, value, null, null, true, isStatic));
            },
          },
          ClassPrivateMethod: {
            exit(path) {
              const { kind, key, params, body, static: isStatic, generator, async } = path.node;
              const symbol = symbolOf(key as Node, path);
              path.replaceWith(
                make('classMethod', kind, symbol, params, body, true, isStatic, generator, async),
              );
            },
          },
          ClassBody: {
            exit(path) {
              path.unshiftContainer(
                'body',
                make('classProperty', name(given.seen), make('booleanLiteral', true), null, null, true, true),
              );
            },
          },
          ArrowFunctionExpression: { exit: wrap },
          FunctionExpression: { exit: wrap },
          ObjectMethod: {
            exit(path) {
              const { kind, key, params, body, computed, generator, async } = path.node;
              if (kind !== 'method' || usesSuper(path)) return;
              const action = make('functionExpression', null, params, body, generator, async);
              path.replaceWith(make('objectProperty', key, seen(action, path.node), computed));
            },
          },
          FunctionDeclaration: {
            exit(path) {
              const block = path.parentPath as Path;
              // Functions of the module itself are the same ones for all replicas.
              if (block.node.type !== 'BlockStatement' || own.has(path.node)) return;
              own.add(path.node);
              const call = seen(name((path.node['id'] as Node)['name'] as string), path.node);
              block.unshiftContainer('body', make('expressionStatement', call));
            },
          },
          CallExpression: {
            exit(path) {
              const { callee, arguments: values } = path.node as unknown as {
                readonly callee: Node;
                readonly arguments: readonly Node[];
              };
              const { type, property, object, computed } = callee;
              if (type !== 'MemberExpression' || computed || (property as Node)['name'] !== 'bind') return;
              path.replaceWith(make('callExpression', name(given.bind), [object, ...values]));
            },
          },
        });
        for (const [symbol, text] of symbols) {
          const made = make('callExpression', name('Symbol'), [text]);
          const declared = make('variableDeclarator', name(symbol), made);
          program.unshiftContainer('body', make('variableDeclaration', 'const', [declared]));
        }
      },
    },
  };
};

function usesSuper(path: Path): boolean {
  let uses = false;
  path.traverse({ Super: () => void (uses = true) });
  return uses;
}
