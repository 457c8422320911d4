/** Chooses the zone of an agent. Both the option `zone` and the tag `zone` can name it. */
import type { AgentOptions } from '../../agent/options/agent-options.ts';
import type { AgentConfig } from '../../agent/options/config-file.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import { printable } from '../../core/printable.ts';
import { UsageError } from '../../core/index.ts';
import { zoneProblem } from '../../membership/contract/config.ts';
import type { Tags } from '../../membership/members/member-info.ts';

/** Places of an option, by rising precedence. */
const SOURCES = ['file', 'env', 'cli'] as const;
type Source = (typeof SOURCES)[number];

const ZONE_NAMES = { file: 'zone', env: 'HEARSAY_ZONE', cli: '--zone' };
const TAG_NAMES = { file: 'tags.zone', env: 'HEARSAY_TAGS', cli: '--tag' };

/** Zone and tags from flags or the environment, with commander's names of their sources. */
interface ZoneFlags {
  readonly zone: string | undefined;
  readonly tags: Tags | undefined;
  readonly sourceOf: (flag: 'zone' | 'tag') => string | undefined;
}

interface ZoneSetting {
  readonly zone: string;
  /** Flag, variable or field of the file. */
  readonly option: string;
  readonly precedence: number;
}

/**
 * Returns tags and tuning for zones; nothing if zones are off, because `zone` is an ordinary tag.
 *
 * @throws UsageError BAD_OPTION; names the option that has the fault
 */
export function zoneOptions(
  flags: ZoneFlags,
  file: Pick<AgentConfig, 'zone' | 'tags' | 'tuning'>,
  logger: Pick<Logger, 'warn'>,
): Pick<AgentOptions, 'tags' | 'tuning'> {
  const tags = flags.tags ?? file.tags;
  const byOption = settingOf(flags.zone ?? file.zone, ZONE_NAMES, flags.sourceOf('zone'));
  const byTag = settingOf(tags?.['zone'], TAG_NAMES, flags.sourceOf('tag'));
  const isOn = file.tuning?.['zones'];
  if (byOption === undefined && isOn !== true) return {};
  for (const { zone, option } of [byOption, byTag].filter((each) => each !== undefined)) {
    if (zone === '') refuse(option, 'the zone is empty: use a name such as eu-1');
  }
  if (byOption !== undefined && isOn === false) {
    if (flags.zone === undefined)
      refuse('zone', 'cannot be set while tuning.zones is false: remove one of them');
    logger.warn(`${byOption.option} overrides tuning.zones in the file: zones are on`);
  }
  const chosen = byOption && byTag ? choose(byOption, byTag, logger) : (byOption ?? byTag);
  if (chosen === undefined)
    refuse('tuning.zones', 'this node has no zone: add `zone: NAME`, or pass --zone');
  const withZone = { ...tags, zone: chosen.zone };
  const problem = zoneProblem(withZone);
  if (problem !== undefined) refuse(chosen.option, problem);
  return { tags: withZone, tuning: { ...file.tuning, zones: true } };
}

function settingOf(
  zone: string | undefined,
  names: Readonly<Record<Source, string>>,
  flagSource: string | undefined,
): ZoneSetting | undefined {
  if (zone === undefined) return undefined;
  const source = SOURCES.find((each) => each === flagSource) ?? 'file';
  return { zone, option: names[source], precedence: SOURCES.indexOf(source) };
}

function choose(a: ZoneSetting, b: ZoneSetting, logger: Pick<Logger, 'warn'>): ZoneSetting {
  if (a.zone === b.zone) return a;
  if (a.precedence === b.precedence) {
    refuse(a.option, `the zone is ${a.zone}, but ${b.option} says ${b.zone}: remove one of them`);
  }
  const [used, ignored] = a.precedence > b.precedence ? [a, b] : [b, a];
  const place = `${ignored.option}${ignored.precedence === 0 ? ' in the file' : ''}`;
  const text = `${used.option} overrides ${place}: the zone is ${used.zone}, not ${ignored.zone}`;
  logger.warn(printable(text));
  return used;
}

function refuse(option: string, text: string): never {
  throw new UsageError('BAD_OPTION', `${option}: ${text}`);
}
