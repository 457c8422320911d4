import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { YamlFile } from '../../../live/files/yaml-file.ts';
import { UsageError } from '../../../core/index.ts';
import { FieldError } from '../../../sim/scenario/field-error.ts';
import { parseScenario } from '../../../sim/scenario/parse-scenario.ts';
import { migrated } from '../../../sim/scenario/replay.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { exitWithUsageError } from '../../../cli/flags.ts';
import { usualScenario } from '../../own/own-scenarios.ts';
import { knownDesigns, ownDesign } from '../own/loaded-design.ts';
import { systemKey } from '../../designs/system-names.ts';

/** Enough for 10,000 nodes with names and addresses. */
const FILE_BYTES_MAX = 4 * 2 ** 20;

const NO_FILE =
  'pass a scenario file such as examples/scenarios/crash-under-loss.yaml. ' +
  'Without one, try `hearsay sim converge`';

/**
 * Reads a scenario or a replay in YAML or JSON. If `parse` refuses the data, the program ends with
 * file, line, column and reason. A user's file needs no scenario.
 */
export function readScenarioFile<T>(
  command: Command,
  path: string | undefined,
  parse: (data: object) => T,
): T {
  if (path === undefined) {
    const own = ownDesign() ?? exitWithUsageError(command, 'file', NO_FILE);
    return parse(usualScenario(own));
  }
  if (/\.[cm]?[jt]s$/.test(path))
    exitWithUsageError(
      command,
      'file',
      `${path} is a program, not a scenario: use --design ${path}`,
    );
  if (systemKey(path.split(',')[0]!) && !existsSync(path))
    exitWithUsageError(command, 'file', `${path} is not a file: use --design ${path}`);
  const example = installedExample(path);
  if (example !== undefined)
    exitWithUsageError(command, 'file', `${path} is not a file: use ${example}`);
  try {
    const file = new YamlFile(path, { bytesMax: FILE_BYTES_MAX });
    try {
      return parse(file.data);
    } catch (error) {
      throw error instanceof FieldError ? withPosition(file, error) : error;
    }
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const { message } = error;
    return exitWithUsageError(command, message.startsWith(path) ? 'file' : path, message);
  }
}

/** Returns the path of an example in the installed package if `path` does not exist. */
function installedExample(path: string): string | undefined {
  if (!path.startsWith('examples/') || existsSync(path)) return undefined;
  const file = fileURLToPath(new URL(`../../../../${path}`, import.meta.url));
  return existsSync(file) ? relative('', file) : undefined;
}

/** Parses a scenario, or the one in a recorded run, with some fields changed. */
export function scenarioIn(data: object, given: object = {}): Scenario {
  return parseScenario({ ...writtenIn(data), ...withOwnDesign(given) }, knownDesigns());
}

/** Returns the scenario of a recorded run, or any other data as it is. */
export function writtenIn(data: object): object {
  if (!('scenario' in data)) return data;
  try {
    return migrated(parseScenario(data.scenario));
  } catch (error) {
    throw error instanceof FieldError ? error.within('scenario') : error;
  }
}

/** Lets the file of `--design` replace the design of a scenario. */
export function withOwnDesign<T extends object>(scenario: T): T {
  const own = ownDesign();
  return own ? { ...scenario, design: own.name } : scenario;
}

function withPosition(file: YamlFile, error: FieldError): UsageError {
  const path = error.path.map(String);
  const offset = error.isKey
    ? file.keyOffset(path.slice(0, -1), path.at(-1)!)
    : file.nearestOffset(path);
  return file.errorAt(offset, error.message, error);
}
