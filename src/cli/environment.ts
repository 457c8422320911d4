import { nearestName } from '../core/setting-text.ts';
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
 * Returns a warning for each `HEARSAY_…` variable without effect that resembles a setting. Others
 * may belong to the commands of `--on`, or come from Kubernetes for a service called hearsay.
 *
 * @param settings variables of the agent, such as `HEARSAY_JOIN`, and flags without one: `--log`
 */
export function ignoredVariables(
  environment: NodeJS.ProcessEnv,
  settings: readonly string[],
): string[] {
  const ignored = Object.entries(environment).filter(
    ([name, value = '']) =>
      name.startsWith(PREFIX) &&
      ![...settings, ...OTHER_VARIABLES].includes(name) &&
      !isServiceLink(name, value),
  );
  return ignored.flatMap(([name]) => {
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

/** True for `…_SERVICE_HOST`, `…_PORT_7946_TCP` and the like, and `…_PORT=tcp://10.0.0.1:80`. */
function isServiceLink(name: string, value: string): boolean {
  return (
    /_SERVICE_(HOST|PORT)|_PORT_[0-9]+_/.test(name) ||
    (name.endsWith('_PORT') && value.includes('://'))
  );
}

const PREFIX = 'HEARSAY_';
/** Those of other commands, and what `hearsay lock` tells its command. */
const OTHER_VARIABLES = [
  'HEARSAY_LANG',
  'HEARSAY_HOME',
  'HEARSAY_REFEREE',
  'HEARSAY_LOCK',
  'HEARSAY_LOCK_TOKEN',
];
