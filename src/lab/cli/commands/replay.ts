import type { Command } from 'commander';
import { SCENARIO_DESIGNS } from '../../scenario/scenario-designs.ts';
import { FieldError } from '../../../sim/scenario/field-error.ts';
import { parseReplay, runReplay, type Replay } from '../../../sim/scenario/replay.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { writeJson, writeLines } from '../../../cli/output.ts';
import { replayLines } from '../text/replay-text.ts';
import { BUILD } from '../../../agent/version.ts';
import { readScenarioFile } from '../scenario-file.ts';

const HELP = `
FILE is the JSON that \`hearsay sim search\` writes: a scenario, the version that
ran it, and the hash of its trace. Exit code 1: the trace differs from the
recorded one.

Examples:
  hearsay sim replay violation.json
  hearsay sim replay violation.json --json`;

export function registerReplay(sim: Command): void {
  const command = sim
    .command('replay')
    .argument('<file>', 'a recorded scenario')
    .description('run a recorded scenario again and compare the trace')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action((file: string, flags: { readonly json?: boolean }) => {
      const replay = readScenarioFile(command, file, replayIn);
      const result = runReplay(replay, SCENARIO_DESIGNS, BUILD);
      if (flags.json === true) writeJson(result, 2);
      else writeLines(replayLines(replay, result));
      if (!result.isSame) process.exitCode = ExitCode.Failed;
    });
}

function replayIn(data: object): Replay {
  if (!('nodes' in data)) return parseReplay(data);
  const advice = 'this is a scenario without a recorded run: use `hearsay sim run`';
  throw new FieldError(['nodes'], advice, true);
}
