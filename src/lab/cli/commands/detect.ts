import { Option, type Command } from 'commander';
import { detect, type DetectOptions } from '../../membership/detect.ts';
import { integerBetween, exitWithUsageError } from '../../../cli/flags.ts';
import { addCommonFlags, type CommonFlags } from '../flags.ts';
import { languageOption, type Language } from '../../../cli/text/language.ts';
import { detectText } from '../text/detect-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { writeText } from '../../../cli/output.ts';
import { printJson } from './print-json.ts';
import { runAll } from '../progress.ts';

interface DetectFlags extends CommonFlags {
  readonly crash: number;
  readonly powerOff?: boolean;
  readonly lang: Language;
}

const NODES_DEFAULT = 100;
const CRASHES_MAX = 9999;

const EXAMPLES = `
All nodes know each other at the start. Times are in ms after the crash.

A false suspicion or death of a healthy node counts once. "nodes that believed
them" adds up the nodes that believed each one.

messages/node/s and bytes/node/s are what a node sends in the 30 s before the
crash. Bytes include the envelope of 40 bytes around each message, but no
headers of IP, UDP or TCP.

Examples:
  hearsay sim detect --design hearsay --runs 20
  hearsay sim detect --design heartbeat --nodes 50 --crash 3 --loss 0.05
  hearsay sim detect --design hearsay --power-off --json`;

export function registerDetect(sim: Command): void {
  const command = addCommonFlags(sim.command('detect'))
    .description('measure how fast all members know of a crash, and false suspicions')
    .addOption(
      new Option('--crash <c>', 'number of nodes that crash')
        .argParser(integerBetween(0, CRASHES_MAX))
        .default(1),
    )
    .option('--power-off', 'the machines fail too, so they refuse no connections')
    .addOption(languageOption())
    .addHelpText('after', EXAMPLES)
    .action((flags: DetectFlags) => {
      const results = runAll(plannedRuns(command, flags), detect);
      if (flags.json === true) printJson(results, flags.runs === undefined);
      else writeText(detectText(results, flags.powerOff === true, SIM_TEXTS[flags.lang]));
    });
}

function plannedRuns(command: Command, flags: DetectFlags): DetectOptions[] {
  const { design, nodes = NODES_DEFAULT, loss, seed, crash, powerOff = false, runs = 1 } = flags;
  if (crash >= nodes) {
    exitWithUsageError(
      command,
      '--crash',
      `give 0 to ${nodes - 1}: one of the ${nodes} nodes must survive`,
    );
  }
  return Array.from({ length: runs }, (_, run) => ({
    design,
    nodes,
    crash,
    powerOff,
    loss,
    seed: seed + run,
  }));
}
