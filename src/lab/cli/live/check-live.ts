import { NOT_TUNABLE } from '../../../cluster/options/join-cluster-options.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import { FieldError, type FieldPath } from '../../../sim/scenario/field-error.ts';
import type { Scenario, ScenarioFault } from '../../../sim/scenario/scenario.ts';
import { nodesOf } from '../../../sim/scenario/scenario-nodes.ts';
import { isChurn } from '../../../sim/scenario/timeline.ts';
import { CALL_COMMANDS } from '../../designs/hearsay/audits/call-commands.ts';
import { isPossible } from './live-faults.ts';

/**
 * Refuses before the run what real agents cannot do.
 *
 * @param data the scenario as written
 * @throws FieldError
 */
export function checkLive(scenario: Scenario, data: object): void {
  const { config, design, network } = scenario;
  const refuse = (path: FieldPath, why: string): never => {
    throw new FieldError(path, `--live does not support this: ${why}`);
  };
  if (design !== 'hearsay') refuse(['design'], 'real agents only run hearsay');
  if (scenario.start === 'converged') refuse(['start'], 'real agents cannot start out converged');
  if (scenario.cpu !== undefined) refuse(['cpu'], 'the CPU model only exists in the simulator');
  const nodes = nodesOf(drawScenario(scenario));
  if (nodes.length > NODES_MAX) {
    const newcomers = nodes.at(-1)!.replaces === undefined ? '' : ', including those of churn';
    refuse(
      ['nodes'],
      `each agent is a 70 MB process, so use at most ${NODES_MAX} nodes${newcomers}`,
    );
  }
  const renamed = nodes.findIndex(({ member }) => member !== undefined);
  if (renamed >= 0) refuse(['nodes', renamed, 'member'], 'real agents need unique names');
  for (const option of ['bandwidth', 'duplication', 'reordering'] as const) {
    if (network[option] !== undefined) refuse(['network', option], IN_SIMULATOR);
  }
  const fixed = NOT_TUNABLE.find((option) => option !== 'seeds' && Object.hasOwn(config, option));
  if (fixed !== undefined) refuse(['config', fixed], 'real agents set this option themselves');
  if ('identities' in config) refuse(['config', 'identities'], 'real agents need key files');
  const [key, entries] = timelineOf(data);
  const impossible = entries.findIndex((entry) => !isChurn({ ...entry }) && !isPossible(entry));
  if (impossible >= 0) refuse([key, impossible, 'type'], IN_SIMULATOR);
  const call = entries.findIndex((entry) => 'command' in entry && entry.command in CALL_COMMANDS);
  if (call >= 0) refuse([key, call, 'command'], 'this command only exists in the simulator');
}

/** The entries of the timeline as written, and the name of their field. */
function timelineOf(data: object): readonly [key: string, readonly ScenarioFault[]] {
  const written = data as { readonly timeline?: object[]; readonly faults?: object[] };
  const key = written.timeline === undefined ? 'faults' : 'timeline';
  // An entry with a command may omit its type.
  const entries = (written[key] ?? []).map((entry) => ({ type: 'command', ...entry }));
  return [key, entries as object[] as ScenarioFault[]];
}

const IN_SIMULATOR = 'this fault only exists in the simulator';
/** More would need more memory and CPU time than most machines have. */
const NODES_MAX = 50;
