/** The settings of experiments, as flags that change a scenario. */
import type { Command } from 'commander';
import type { Parameter } from '../../basics/parameter.ts';
import type { SweepParameter, SweepValue } from '../../sweep/sweep-plan.ts';
import { ignoredSettings, SCENARIO_PARAMETERS } from '../../runner/common-settings.ts';
import { listOption, warn } from '../options/flags.ts';
import { ownPathOf } from '../own/own-flags.ts';
import { OWN_SETTINGS } from '../own/own-settings.ts';

export function addScenarioFlags(command: Command): Command {
  command.optionsGroup('Settings that override the scenario (each takes a list or a range):');
  for (const [name, parameter] of Object.entries<Parameter>(SCENARIO_PARAMETERS))
    command.addOption(listOption(name, { ...parameter, defaults: undefined }));
  return command.optionsGroup('Options:');
}

/** Leaves out a user's file, and the single values that are options of that file. */
export function scenarioLists(command: Command): SweepParameter[] {
  const path = ownPathOf(command);
  return [...Object.keys(SCENARIO_PARAMETERS), ...OWN_SETTINGS].flatMap((name) => {
    const values = ((command.getOptionValue(name) ?? []) as SweepValue[]).filter(
      (one) => one !== path,
    );
    const isOption =
      path !== undefined && ['mode', 'fanout', 'interval', 'topology'].includes(name);
    if (values.length <= (isOption ? 1 : 0)) return [];
    return { name: isOption && name === 'interval' ? 'intervalMs' : name, values };
  });
}

export function warnIfIgnored(
  names: readonly string[],
  scenarios: readonly { readonly design: string }[],
): void {
  const lists: Record<string, unknown> = Object.fromEntries(names.map((name) => [name, []]));
  lists['design'] = [...new Set(scenarios.map(({ design }) => design))];
  for (const warning of ignoredSettings(lists)) warn(warning);
}
