/** Builds the program once, before the long tests that open sockets or start processes. */
export { ensureBuilt as setup } from './ensure-built.ts';
