// Runs one of the C programs of the image (../image), which take commands and respond line by line.

import { spawn } from 'node:child_process';
import { resolve as resolvePath } from 'node:path';
import { createInterface } from 'node:readline';

/** Sends a command line to a tool, and resolves with its response line. Responses arrive in the order of the calls. */
export type ImageTool = (command: string) => Promise<string>;

/**
 * Starts a tool and waits for its first line, which means that it is ready.
 * @param name the tool's name in the image, or its absolute path
 * @param failure the error message if the program exits, which names what the container lacks
 * @param onEvent receives the lines that start with `!`, which are not responses
 */
export async function startImageTool(
  name: string,
  args: readonly string[],
  failure: string,
  onEvent?: (line: string) => void,
): Promise<ImageTool> {
  const child = spawn(resolvePath('/usr/local/bin', name), args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const waiting: { resolve: (line: string) => void; reject: (error: Error) => void }[] = [];
  let hasExited = false;
  createInterface({ input: child.stdout }).on('line', (line) => {
    if (line.startsWith('!')) onEvent?.(line);
    else waiting.shift()?.resolve(line);
  });
  // A write to a tool that has exited is reported through the call that waits for its response.
  child.stdin.on('error', () => {});
  child.once('close', () => {
    hasExited = true;
    for (const { reject } of waiting.splice(0)) reject(new Error(failure));
  });
  const nextLine = (): Promise<string> =>
    new Promise((resolve, reject) => {
      if (hasExited) reject(new Error(failure));
      else waiting.push({ resolve, reject });
    });
  await nextLine();
  return (command) => {
    child.stdin.write(`${command}\n`);
    return nextLine();
  };
}
