import type { Command } from 'commander';
import { registerDemo } from '../../../cli/commands/demo.ts';
import { addOwnDesign } from './own-flags.ts';

/** Registers `demo` with the parts that need the simulator. */
export function registerDemoWithDesign(program: Command): void {
  addOwnDesign(
    registerDemo(
      program,
      async (command) => (await import('./demo.ts')).runOwnDemo(command),
      async (language) => (await import('./demo-rounds.ts')).roundsText(language),
    ),
  );
}
