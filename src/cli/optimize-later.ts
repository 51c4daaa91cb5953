import { setFlagsFromString } from 'node:v8';

/** Commands that end within a second or two. Others, such as `torture`, are faster with V8's defaults. */
const short = ['test', 'replay', 'plan', 'run', 'report'];

/** V8's option for it, by version of Node. */
const options: Readonly<Record<number, string>> = {
  20: '--interrupt-budget=1200000',
  22: '--invocation-count-for-turbofan=30000',
  24: '--invocation-count-for-turbofan=30000',
};

/**
 * Lets the functions of a short command run for longer before V8 compiles them to optimized code, which would take a third of
 * the processor time. Call it when the command is loaded: after a change of options, V8 refuses all cached bytecode.
 */
export function optimizeLater(command: string): void {
  const option = options[Number.parseInt(process.versions.node)];
  if (option && short.includes(command)) setFlagsFromString(option);
}
