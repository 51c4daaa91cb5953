import type { ConfigFile } from './search/config.js';

/** Returns a config unchanged, with its type: `export default defineConfig({ target: 'leaderless', nodes: 3 })`. */
export function defineConfig(config: ConfigFile): ConfigFile {
  return config;
}
