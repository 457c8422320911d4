import { Option, type Command } from 'commander';
import { PROGRAM_SEARCHES } from '../../verify/application/program-searches.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import { FieldError } from '../../../sim/scenario/field-error.ts';
import {
  compareReplay,
  parseReplay,
  runReplay,
  type Replay,
} from '../../../sim/scenario/replay.ts';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { writeJson } from '../../../cli/output.ts';
import { replayReport } from '../reports/replay-text.ts';
import { BUILD } from '../../../live/version.ts';
import { readScenarioFile, scenarioIn } from '../scenario/scenario-file.ts';
import {
  addTableFlags,
  checkOutputFlags,
  printText,
  writeResultFiles,
} from '../runner/result-files.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import { checkCost } from '../progress/check-cost.ts';
import { scenarioCost } from '../../runner/run-cost.ts';
import { designKey } from '../../../sim/scenario/find-design.ts';
import { knownDesigns, ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';
import { recordFinding } from '../../own/own-recording.ts';
import { ownReplayText } from '../own/story-text.ts';
import { examine } from '../../own/problems.ts';

const HELP = `
FILE is the JSON that \`hearsay sim search\` writes: a scenario, the version that
ran it, and the hash of its trace. Exits with code 1 if the trace differs from
the recording or, with --design FILE, if your protocol still fails.

Examples:
  hearsay sim replay violation.json
  hearsay sim replay violation.json --json`;

export function registerReplay(sim: Command): void {
  const command = addTableFlags(sim.command('replay'))
    .argument('<file>', 'a recorded scenario')
    .description('replay a recorded scenario and compare the trace')
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (file: string, flags: OutputFlags & { readonly strict?: boolean }) => {
      checkOutputFlags(command, flags);
      const replay = readScenarioFile(command, file, replayIn);
      const programs = PROGRAM_SEARCHES.get(replay.scenario.design);
      const design = programs ? 'hearsay' : designKey(replay.scenario.design, knownDesigns());
      checkCost(command, scenarioCost({ ...replay.scenario, design }));
      const own = ownDesign();
      const result = programs
        ? compareReplay(replay, await programs.run(replay.scenario), BUILD)
        : own
          ? compareReplay(replay, examine(own, replay.scenario).outcome, BUILD)
          : runReplay(replay, knownDesigns(), BUILD);
      const report = replayReport(replay, result, flags.lang);
      const run = own && recordFinding(own, replay.scenario);
      if (flags.json === true) writeJson(result, 2);
      else printText(flags, run ? ownReplayText(run, result.isSame, flags.lang) : report.table);
      // People replay a file to see if they have fixed it.
      const problem =
        run?.flaw ?? run?.error ?? run?.failedCheck ?? (flags.strict && run?.warnings[0]);
      if (run ? problem : !result.isSame) process.exitCode = ExitCode.Failed;
      const { traceHash, violations } = result.outcome;
      const row = {
        seed: replay.scenario.seed,
        isSame: result.isSame,
        traceHash,
        violations: violations.length,
      };
      await writeResultFiles(command, flags, [row], () => report);
    });
  addOwnDesign(command, new Option('--strict', 'treat warnings as failures'));
}

function replayIn(data: object): Replay {
  if (!('nodes' in data)) {
    const replay = parseReplay(data);
    if (!ownDesign()) return replay;
    return { ...replay, scenario: drawScenario(scenarioIn(data)) };
  }
  const advice = 'this file is a scenario, not a recorded run: use `hearsay sim run`';
  throw new FieldError(['nodes'], advice, true);
}
