import type { Command } from 'commander';
import { integerBetween } from '../../../cli/flags.ts';

interface PlaygroundFlags {
  readonly port: number;
  readonly open?: boolean;
  readonly out?: string;
}

/** Links that people keep need the same port again. */
const PORT = 7980;

export function registerPlayground(program: Command): void {
  program
    .command('playground')
    .description('watch gossip in the browser: eight lessons, and a simulator with faults')
    .option('--port <port>', 'port on this machine; 0: any', integerBetween(0, 65_535), PORT)
    .option('--open', 'also open the page in the browser')
    .option('--out <folder>', 'write the page to a folder for any web server, and end')
    .addHelpText(
      'after',
      `
The page simulates in the browser and sends nothing.

Examples:
  hearsay playground --open
  hearsay playground --out public/gossip`,
    )
    .action(async ({ open = false, out, port }: PlaygroundFlags) => {
      const { servePlayground, writePlayground } = await import('../playground-server.ts');
      if (out === undefined) await servePlayground(port, open);
      else writePlayground(out);
    });
}
