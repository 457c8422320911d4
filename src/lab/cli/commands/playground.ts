import { Option, type Command } from 'commander';
import { exitWithUsageError, integerBetween } from '../../../cli/flags.ts';
import { addOwnFlags, ownOptionsOf, ownTopologyOf } from '../own/own-flags.ts';

interface PlaygroundFlags {
  readonly port?: number;
  readonly open?: boolean;
  readonly out?: string;
  readonly design?: string;
  readonly run?: string;
}

export function registerPlayground(program: Command): void {
  const command: Command = program
    .command('playground')
    .description(
      'explore gossip in the browser: eight lessons and a simulator with fault injection',
    )
    .option(
      '--port <port>',
      'local port, or 0 for a free one (default: 7980, or one per --design file)',
      integerBetween(0, 65_535),
    )
    .option('--open', 'also open the page in the browser')
    .option('--out <folder>', 'export the playground as static files and exit')
    .addHelpText(
      'after',
      `
The simulation runs in your browser and sends no data anywhere.

Examples:
  hearsay playground --open
  hearsay playground --open --design ./agent.mjs
  hearsay playground --out public/gossip`,
    )
    .action(async ({ design, open = false, out, port, run }: PlaygroundFlags) => {
      const { servePlayground, writePlayground } = await import('./playground-server.ts');
      if (design !== undefined && out !== undefined)
        exitWithUsageError(command, '--out', 'a --design file cannot be exported as static files');
      const own = design === undefined ? undefined : await routesFor(command, design, run);
      if (out === undefined) await servePlayground(port, open, own);
      else writePlayground(out);
    });
  addOwnFlags(command, new Option('--run <file>', 'show this scenario or recorded run'));
}

async function routesFor(command: Command, path: string, run: string | undefined) {
  const { readScenarioFile } = await import('../scenario/scenario-file.ts');
  const { ownRoutes } = await import('../own/playground-routes.ts');
  const scenarioOf = (data: object): object =>
    'scenario' in data ? (data.scenario as object) : data;
  const scenario = run === undefined ? undefined : readScenarioFile(command, run, scenarioOf);
  const topology = await ownTopologyOf(command);
  return ownRoutes({ path, options: ownOptionsOf(command), scenario, topology });
}
