import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

/** Sends a command line to a tool, and resolves with its response line. Calls must not overlap. */
export type ImageTool = (command: string) => Promise<string>;

/**
 * Starts one of the C programs of the image (../image), and waits for its first line, which means that it is ready.
 * @param failure the error message if the program exits, which names what the container lacks
 */
export async function startImageTool(
  name: string,
  args: readonly string[],
  failure: string,
): Promise<ImageTool> {
  const child = spawn(`/usr/local/bin/${name}`, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout });
  const exited = once(child, 'exit').then(() => Promise.reject(new Error(failure)));
  const nextLine = async (): Promise<string> => String(await Promise.race([once(lines, 'line'), exited]));
  await nextLine();
  return (command) => {
    child.stdin.write(`${command}\n`);
    return nextLine();
  };
}
