/** Finds out before a run that a scenario cannot work. */
import { UsageError } from '../../core/index.ts';
import { nearestName } from '../../core/setting-text.ts';
import { fail, FieldError } from './field-error.ts';
import type { ScenarioDesign, ScenarioDesigns } from './scenario-design.ts';
import { clusterSize, givenConfig, nodesOf } from './scenario-nodes.ts';
import type { Scenario } from './scenario.ts';
import type { TimelineEntry } from './timeline.ts';

/** A longer run would take days, even with few nodes. */
const UNTIL_MS_MAX = 30 * 86_400_000;

/** Nodes that know each other have 10^8 entries then: the memory of a large machine. */
const MEMBERS_MAX = 10_000;

/**
 * Checks a scenario against its design.
 *
 * @param entries the timeline as written, in the field `key`
 * @throws FieldError that names the wrong field
 */
export function checkScenario(
  scenario: Scenario,
  designs: ScenarioDesigns,
  entries: readonly TimelineEntry[],
  key: string,
): void {
  const design = designs[scenario.design]!;
  if ((scenario.topology ?? 'full') !== 'full' && !design.hasTopology)
    throw new FieldError(['topology'], `${scenario.design} always uses a full mesh`);
  checkEntries(entries, design, key);
  if (scenario.untilMs > UNTIL_MS_MAX) fail(['untilMs'], 'at most 30d', scenario.untilMs);
  checkConfig(scenario, design);
}

function checkEntries(
  entries: readonly TimelineEntry[],
  { argumentAdvice, commands = [], faultAdvice }: ScenarioDesign,
  key: string,
): void {
  for (const [i, { type, command, argument, exit }] of entries.entries()) {
    const useless = faultAdvice?.(String(type));
    if (useless !== undefined) throw new FieldError([key, i, 'type'], useless);
    if (exit === 'leave' && !commands.includes(exit))
      throw new FieldError([key, i, 'exit'], 'this protocol cannot leave: use crash or power-off');
    if (type !== 'command') continue;
    const name = String(command);
    if (!commands.includes(name)) {
      const nearest = nearestName(name, commands);
      const choices =
        commands.length > 0
          ? `choose one of ${commands.join(', ')}`
          : 'this protocol has no commands, so use a fault such as `type: crash`';
      const advice = nearest === undefined ? choices : `did you mean ${nearest}?`;
      throw new FieldError([key, i, 'command'], `there is no command "${name}": ${advice}`);
    }
    const advice = argumentAdvice?.(name, argument as string | undefined);
    if (advice !== undefined) fail([key, i, 'argument'], advice, argument);
  }
}

/** Checks the configuration of the first node, and of each node with options of its own. */
function checkConfig(scenario: Scenario, design: ScenarioDesign): void {
  const nodes = nodesOf(scenario);
  const { nodesMax = MEMBERS_MAX } = design;
  if (nodes.length === 0) fail(['nodes'], 'at least one node', []);
  const count = clusterSize(scenario);
  if (count > nodesMax) fail(['nodes'], `at most ${nodesMax} nodes`, count);
  for (const [i, node] of nodes.entries()) {
    // With zones, each node has tags of its own.
    if (i > 0 && node.config === undefined && scenario.config?.['zones'] !== true) continue;
    const place = (option: string): (string | number)[] =>
      Object.hasOwn(node.config ?? {}, option) ? ['nodes', i, 'config'] : ['config'];
    const given = givenConfig(scenario, nodes[0]!, node);
    for (const [option, value] of Object.entries(given)) {
      if (!/fanout$/i.test(option) || !(Number(value) > nodes.length)) continue;
      const size = `${nodes.length} ${nodes.length === 1 ? 'node' : 'nodes'}`;
      throw new FieldError(
        [...place(option), option],
        `${String(value)} exceeds the cluster size of ${size}`,
      );
    }
    try {
      design.checkConfig?.(given);
    } catch (error) {
      const [, option, what] = /^(?:config\.)?([\w.-]+): (.*)/.exec((error as Error).message) ?? [];
      if (!(error instanceof UsageError) || option === undefined) throw error;
      const help = what!.endsWith('no such option')
        ? `: see \`hearsay sim designs ${scenario.design}\``
        : '';
      throw new FieldError([...place(option), option], what! + help);
    }
  }
}
