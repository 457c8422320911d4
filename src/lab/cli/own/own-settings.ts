/** `--topology`, `--rounds` and `--rate`, which shape the runs of a user's file. */
import { existsSync } from 'node:fs';
import { Option, type Command } from 'commander';
import type { Row } from '../../../core/table.ts';
import { readTextFile } from '../../../live/files/text-file.ts';
import { TOPOLOGIES, type Topology } from '../../../sim/scenario/topology.ts';
import { parseEdges, type EdgeOptions } from '../../own/edge-list.ts';
import type { OwnDesign } from '../../own/own-design.ts';
import { plainTimeline, RATE, ROUNDS, withOwnSettings } from '../../own/own-scenarios.ts';
import { sizeOf } from '../../own/topology.ts';
import { readOption, refuse } from '../../basics/parameter.ts';
import { isFieldPath } from '../../sweep/field-path.ts';
import { withSettings } from '../../sweep/sweep-plan.ts';
import { optionNames } from '../../runner/common-settings.ts';
import { listOption, warn } from '../options/flags.ts';

export const OWN_SETTINGS = ['topology', 'rounds', 'rate'];

/** Over a million edges. */
const FILE_BYTES_MAX = 16 * 2 ** 20;

export function workloadOptions(): Option[] {
  return [
    listOption('rounds', ROUNDS),
    listOption('rate', RATE),
    new Option('--no-check', "only measure; skip the file's check()"),
  ];
}

/** By command and path, because a sweep asks for its file with each setting. */
const edgeFiles = new WeakMap<Command, Map<string, Topology>>();

export function readTopology(text: string, command: Command): Topology {
  const files = edgeFiles.get(command) ?? new Map<string, Topology>();
  const known = TOPOLOGIES.find((one) => one === text) ?? files.get(text);
  if (known !== undefined) return known;
  if (!existsSync(text))
    refuse(`topology: ${text} is neither a file nor one of ${TOPOLOGIES.join(', ')}`);
  const edges = parseEdges(readTextFile(text, FILE_BYTES_MAX), text, {
    ...command.opts<EdgeOptions>(),
    warn: (message) => warn(`topology: ${message}`),
  });
  edgeFiles.set(command, files.set(text, edges));
  return edges;
}

/** Returns the function that applies one combination of settings to a scenario. */
export function settingsApplier(command: Command, own?: OwnDesign): typeof withSettings {
  if (own === undefined) return withSettings;
  // `--vary rounds=…` means the file's own option, if it has one with that name.
  const names = OWN_SETTINGS.filter((one) => command.getOptionValue(one) ?? !own.readsOption(one));
  return (data, settings) => {
    const part = (isOwn: boolean): Row =>
      Object.fromEntries(Object.entries(settings).filter(([one]) => names.includes(one) === isOwn));
    const { rate, rounds, topology } = part(true);
    const chosen = {
      rate: rate === undefined ? rate : readOption('rate', RATE, rate),
      rounds: rounds === undefined ? rounds : readOption('rounds', ROUNDS, rounds),
      topology: topology === undefined ? topology : readTopology(String(topology), command),
    };
    const nodes = sizeOf(chosen.topology);
    const defaults = command.args.length === 0 && {
      ...(nodes && { nodes }),
      ...((rounds ?? rate) && { timeline: plainTimeline(own, chosen) }),
    };
    const options = withOptionNames(own, part(false));
    return withOwnSettings(own, withSettings({ ...data, ...defaults }, options), chosen);
  };
}

/**
 * Names the timeouts as `sim detect` does, unless the file reads them under the flags' names. An
 * option that it reads also wins over a scenario's field with the same name.
 */
function withOptionNames(own: OwnDesign, settings: Row): Row {
  if ((settings['design'] ?? own.name) !== own.name) return settings;
  const rename = (name: string): string => {
    if (own.readsOption(name)) return isFieldPath(name) ? `set.${name}` : name;
    return name.endsWith('After') ? (optionNames(own.name)[name] ?? name) : name;
  };
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [rename(name), value]));
}
