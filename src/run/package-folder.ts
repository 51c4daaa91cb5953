import { dirname } from 'node:path';
import { dist } from '../base/compiled-file.js';

/** The root folder of this package, which contains `package.json` and `examples`. */
export const packageFolder = dirname(dist);
