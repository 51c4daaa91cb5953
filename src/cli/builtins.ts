// The only file that names the built-in plug-ins. It is also the entry point `splitbrain/builtins`.

import { experiments } from '../../experiments/registry.js';
import { reporters } from '../../reports/reporters.js';
import { targets } from '../../targets/registry.js';
import { workloads } from '../../workloads/registry.js';
import { type Catalog, catalogOf } from '../run/catalog.js';

/** The catalog of all targets, workloads, faults, checkers, reporters and experiments that ship with splitbrain. */
export const builtIn: Catalog = catalogOf({ targets, workloads, reporters, experiments });
