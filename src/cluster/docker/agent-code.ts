import { compiledFile } from '../../base/compiled-file.js';
import { packCode } from './code-archive.js';
import type { ContainerContents } from './contained-servers.js';
import { FOLDER } from './container-settings.js';

/** The compiled agent as an archive, with its path and those of other modules in a container. */
export interface AgentCode extends Omit<ContainerContents, 'image'> {
  /** Returns the path of a packed module in the container. */
  readonly pathOf: (module: string) => string;
}

/** Packs the compiled agent and these modules for a container. */
export async function packAgent(modules: readonly string[] = []): Promise<AgentCode> {
  const agent = compiledFile(new URL('./agent/agent.js', import.meta.url));
  const { tar, pathOf } = await packCode([agent, ...modules], `${FOLDER}/code`);
  return { files: [{ tar, path: '/' }], agent: pathOf(agent), pathOf };
}
