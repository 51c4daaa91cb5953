// Loads a target's replica code with instrumentation that exposes its entire state to `fingerprint.ts`. JavaScript
// cannot inspect closures or private fields, so the code is bundled with esbuild and rewritten with Babel. Its
// behavior does not change.

import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import type { NodePath, Scope, Visitor } from '@babel/traverse';
import type * as t from '@babel/types';
import type { StartReplica } from '../../api/host.js';
import type { Target } from '../../api/target.js';
import { dist } from '../../base/compiled-file.js';
import type { Source } from '../../run/catalog.js';
import { definitionsIn } from '../../run/definitions.js';
import { INSTRUMENTED, trackClosure, trackedBind } from './fingerprint.js';

/**
 * Returns the path of a module. When tests run from source, the compiled file does not exist and the source is used.
 */
function fileOf(module: URL): string {
  const file = fileURLToPath(module);
  return existsSync(file) ? file : file.replace(/js$/, 'ts');
}

/** Instrumented code by file. Instrumenting takes most of a second. */
const instrumented = new Map<string, Promise<string>>();

/** Bundles and instruments a module. */
async function bundle(file: string): Promise<string> {
  const { build } = await import('esbuild');
  const { outputFiles } = await build({
    entryPoints: [file],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'cjs',
    target: 'node20',
    packages: 'external',
    alias: { 'splitbrain/replica': join(dist, 'src', 'replica.js') },
    logLevel: 'silent',
  });
  return instrument(outputFiles[0]?.text ?? '');
}

/**
 * Loads an instrumented copy of a target's replica code. Packages are loaded unchanged. Returns undefined if the
 * target has no module.
 */
export async function loadInstrumented(
  target: Target,
  source: Source | undefined,
): Promise<StartReplica | undefined> {
  const file = target.module ? fileOf(target.module) : source?.file;
  if (file === undefined) return undefined;
  const code = instrumented.get(file) ?? bundle(file);
  instrumented.set(file, code);
  // A user's target imports the public API. The built-in stores do not, and it takes half a second to load.
  const publicApi: unknown = target.module
    ? undefined
    : await import(pathToFileURL(join(dist, 'src', 'index.js')).href);
  const requireFromTarget = createRequire(file);
  const module = { exports: {} as { start?: StartReplica } };
  const parameters = ['module', 'exports', 'require', '__filename', '__dirname', ...Object.values(hooks)];
  const run = compileFunction(await code, parameters, { filename: file }) as (...args: unknown[]) => void;
  const load = (name: string): unknown => (name === 'splitbrain' ? publicApi : requireFromTarget(name));
  run(module, module.exports, load, file, dirname(file), trackClosure, trackedBind, INSTRUMENTED);
  const found = target.module
    ? module.exports
    : definitionsIn(module.exports).targets.find(({ name }) => name === target.name);
  return found?.start;
}

/** The names under which instrumented code receives `trackClosure`, `trackedBind` and `INSTRUMENTED`, in this order. */
const hooks = { track: '$track', bind: '$bind', instrumented: '$instrumented' } as const;

/** Instruments a CommonJS bundle. Babel is loaded only here, because no other command needs it. */
function instrument(source: string): string {
  const load = createRequire(import.meta.url);
  const { parse } = load('@babel/parser') as typeof import('@babel/parser');
  const { generate } = load('@babel/generator') as typeof import('@babel/generator');
  const traverse = (load('@babel/traverse') as { default: (ast: t.Node, visitor: Visitor) => void }).default;
  const ast = parse(source, { allowReturnOutsideFunction: true });
  traverse(ast, {
    Program(program) {
      exposeState(program, load('@babel/types') as typeof t);
      program.stop();
    },
  });
  return generate(ast).code;
}

/** Returns the variables that each function captures, including `this` and `arguments`. Module-level variables do not count. */
function capturedVariables(program: NodePath<t.Program>): Map<t.Node, Set<string>> {
  const captured = new Map<t.Node, Set<string>>();
  const add = ({ node }: NodePath, name: string): void =>
    void captured.set(node, (captured.get(node) ?? new Set<string>()).add(name));
  const addToArrows = (path: NodePath, name: string): void => {
    for (const ancestor of path.getAncestry()) {
      if (ancestor.isArrowFunctionExpression()) add(ancestor, name);
      else if (ancestor.isFunction() || /^Class.*Property$/.test(ancestor.type)) return;
    }
  };
  const scopes = new Set<Scope>();
  program.traverse({
    Scopable: ({ scope }) => void scopes.add(scope),
    ThisExpression: (path) => addToArrows(path, 'this'),
    Super: (path) => addToArrows(path, 'this'),
    Identifier(path) {
      if (path.node.name === 'arguments') addToArrows(path, 'arguments');
    },
  });
  scopes.delete(program.scope);
  for (const { block, bindings } of scopes) {
    for (const [name, { referencePaths, constantViolations }] of Object.entries(bindings)) {
      for (const use of [...referencePaths, ...constantViolations]) {
        for (let path: NodePath | null = use; path && path.node !== block; path = path.parentPath) {
          if (path.isFunction()) add(path, name);
        }
      }
    }
  }
  return captured;
}

/** Makes functions register their closures, turns private fields into symbol-keyed properties, and marks classes as instrumented. */
function exposeState(program: NodePath<t.Program>, build: typeof t): void {
  const { identifier, numericLiteral, callExpression, classProperty } = build;
  const captured = capturedVariables(program);
  const tracked = new Set<t.Node>();
  /** For each class, the variable that holds the symbol for each of its private names. */
  const symbols = new Map<t.Node, Map<string, string>>();
  let sites = 0;

  const symbolOf = ({ id }: t.PrivateName, path: NodePath): t.Identifier => {
    const [name] = path.getAncestry().flatMap(({ node }) => symbols.get(node)?.get(id.name) ?? []);
    return identifier(name as string);
  };

  /** Builds `$track(action, site, count, (index) => (index === 0 ? a : index === 1 ? b : undefined))`. */
  const track = (action: t.Expression, original: t.Node): t.Expression => {
    const names = [...(captured.get(original) ?? [])].sort();
    const select = names.reduceRight<t.Expression>((rest, name, index) => {
      const test = build.binaryExpression('===', identifier('$index'), numericLiteral(index));
      return build.conditionalExpression(
        test,
        name === 'this' ? build.thisExpression() : identifier(name),
        rest,
      );
    }, identifier('undefined'));
    const reader = build.arrowFunctionExpression([identifier('$index')], select);
    tracked.add(action).add(reader);
    return callExpression(identifier(hooks.track), [
      action,
      numericLiteral(++sites),
      numericLiteral(names.length),
      reader,
    ]);
  };

  const wrap = (path: NodePath<t.Expression>): void => {
    if (!tracked.has(path.node)) path.replaceWith(track(path.node, path.node));
  };

  program.traverse({
    ClassBody({ node }) {
      const names = node.body.flatMap((member) =>
        build.isPrivate(member) && 'key' in member ? [member.key.id.name] : [],
      );
      symbols.set(node, new Map(names.map((name) => [name, `$${name}_${symbols.size}`])));
      node.body.unshift(
        classProperty(identifier(hooks.instrumented), build.booleanLiteral(true), null, null, true, true),
      );
    },
  });
  program.traverse({
    PrivateName(path) {
      const { parent } = path;
      if (parent.type === 'MemberExpression' || parent.type === 'OptionalMemberExpression')
        parent.computed = true;
      else if (parent.type !== 'BinaryExpression') return;
      path.replaceWith(symbolOf(path.node, path));
    },
    ClassPrivateProperty: {
      exit(path) {
        const { key, value, static: isStatic } = path.node;
        path.replaceWith(classProperty(symbolOf(key, path), value, null, null, true, isStatic));
      },
    },
    ClassPrivateMethod: {
      exit(path) {
        const { kind, key, params, body, static: isStatic, generator, async } = path.node;
        path.replaceWith(
          build.classMethod(kind, symbolOf(key, path), params, body, true, isStatic, generator, async),
        );
      },
    },
    ArrowFunctionExpression: { exit: wrap },
    FunctionExpression: { exit: wrap },
    ObjectMethod: {
      exit(path) {
        const { kind, key, params, body, computed, generator, async } = path.node;
        if (kind !== 'method' || usesSuper(path)) return;
        const action = build.functionExpression(null, params, body, generator, async);
        path.replaceWith(build.objectProperty(key, track(action, path.node), computed));
      },
    },
    FunctionDeclaration: {
      exit({ node, parentPath: block }) {
        // Module-level functions are shared by all replicas, and compared by identity.
        if (!block.isBlockStatement() || !node.id || tracked.has(node)) return;
        tracked.add(node);
        block.unshiftContainer('body', build.expressionStatement(track(identifier(node.id.name), node)));
      },
    },
    CallExpression: {
      exit(path) {
        const { callee, arguments: args } = path.node;
        if (
          callee.type !== 'MemberExpression' ||
          callee.computed ||
          !build.isIdentifier(callee.property, { name: 'bind' })
        )
          return;
        path.replaceWith(callExpression(identifier(hooks.bind), [callee.object, ...args]));
      },
    },
  });
  for (const [name, variable] of [...symbols.values()].flatMap((names) => [...names])) {
    const symbol = callExpression(identifier('Symbol'), [build.stringLiteral(name)]);
    program.node.body.unshift(
      build.variableDeclaration('const', [build.variableDeclarator(identifier(variable), symbol)]),
    );
  }
}

function usesSuper(path: NodePath): boolean {
  let uses = false;
  path.traverse({ Super: () => void (uses = true) });
  return uses;
}
