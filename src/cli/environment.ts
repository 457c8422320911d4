import { nearestName } from '../core/setting-text.ts';
import { settingVariables } from '../live/discovery/variables.ts';
import { flagMeantBy } from './flag-names.ts';

/**
 * Removes spaces around the values of `HEARSAY_…` variables, and empty variables, because templates
 * write them for settings that are not given. An empty secret stays, so that it is refused.
 */
export function cleanVariables(environment: NodeJS.ProcessEnv): void {
  for (const [name, value = ''] of Object.entries(environment)) {
    if (!name.startsWith(PREFIX) || /^HEARSAY_(SECRET|HTTP_TOKEN)/.test(name)) continue;
    if (value.trim() === '') delete environment[name];
    else environment[name] = value.trim();
  }
}

/**
 * Describes each `HEARSAY_…` variable without effect that resembles a setting. Others
 * may belong to the commands of `--on`.
 *
 * @param settings variables of the agent, such as `HEARSAY_JOIN`, and flags without one: `--log`
 */
export function ignoredVariables(
  environment: NodeJS.ProcessEnv,
  settings: readonly string[],
): string[] {
  const ignored = settingVariables(environment).filter((name) => !settings.includes(name));
  return ignored.flatMap((name) => {
    const meant = nearestSetting(name, settings);
    return meant === undefined ? [] : [`the variable ${name} has no effect: use ${meant}`];
  });
}

function nearestSetting(variable: string, settings: readonly string[]): string | undefined {
  const name = variable.slice(PREFIX.length).toLowerCase().replaceAll('_', '-');
  const names = settings.map((setting) => setting.replace(PREFIX, ''));
  const nearest = nearestName(flagMeantBy(name) ?? name, names);
  return nearest === undefined ? undefined : settings[names.indexOf(nearest)];
}

const PREFIX = 'HEARSAY_';
