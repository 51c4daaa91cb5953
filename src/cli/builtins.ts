// The only file of the kernel that names built-in plug-ins. It is also the entry point `splitbrain/builtins`.

export { builtIn } from '../run/catalog.js';
