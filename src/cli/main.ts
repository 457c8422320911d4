#!/usr/bin/env node
/** Starts the program. Services name this file, so its path is the same in every package. */
import type * as AgentScript from './agent/agent-script.ts';
import { cacheModules, loadScript } from './code-cache.ts';

// By default, this signal opens a debugger port, which would expose the secret to any local user.
process.on('SIGUSR1', () => {});

if (process.argv[2] === 'agent') {
  const { exports, saveCache } = loadScript(new URL('../bundle/agent-script.cjs', import.meta.url));
  await (exports as typeof AgentScript).main(saveCache);
} else {
  cacheModules();
  await import(new URL('../bundle/entries/program.js', import.meta.url).href);
}
