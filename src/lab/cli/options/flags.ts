/** Options that several commands of `sim` have. */
import { existsSync } from 'node:fs';
import { InvalidArgumentError, Option } from 'commander';
import { integerBetween } from '../../../cli/flags.ts';
import { kebabCase } from '../../../cli/flag-names.ts';
import { writeError } from '../../../cli/output.ts';
import { wantsChinese } from '../../../cli/text/language.ts';
import { nearestName } from '../../../core/setting-text.ts';
import { EXAMPLES_ADVICE } from '../../own/examples.ts';
import { usableCores } from '../../pool/cgroup.ts';
import {
  NODES_MAX,
  readList,
  readValue,
  refuse,
  RUNS,
  SEED,
  sizes,
} from '../../basics/parameter.ts';
import type { Parameter } from '../../basics/parameter.ts';
import { systemKey } from '../../designs/system-names.ts';
import { isDesignPath, splitDesigns } from './design-path.ts';
import { chineseError } from '../text/chinese-errors.ts';

/** The flag of a parameter. Its value is a list, except for a switch. */
export function listOption(name: string, parameter: Parameter): Option {
  const { defaults, help, placeholder } = parameter;
  const flag = `--${kebabCase(name)}`;
  if (placeholder === undefined) return new Option(flag, help);
  const read = (text: string): unknown[] => {
    if (name === 'design' && !parameter.isBuiltInOnly) return readDesigns(parameter, text);
    if (name === 'topology') return splitTopologies(text);
    // This is a valid list too, so it is not refused.
    if (name === 'nodes' && /^[1-4],(?!000)\d{3}$/.test(text))
      warn(
        `nodes: ${text} is read as two sizes. For a single size, write ${text.replace(',', '')}`,
      );
    return readList(parameter, text);
  };
  const option = new Option(`${flag} <${placeholder},…>`, help).argParser(parser(read));
  return defaults ? option.default(defaults, parameter.defaultsText ?? defaults.join()) : option;
}

function readDesigns(parameter: Parameter, text: string): unknown[] {
  const designs = splitDesigns(text);
  if (designs.filter(isDesignPath).length > 1) refuse('Pass one file or example at a time.');
  const advice = `${parameter.advice} ${EXAMPLES_ADVICE}`;
  return designs.flatMap((one) =>
    isDesignPath(one) ? one : readList({ ...parameter, advice }, one),
  );
}

/** Each is a name or a file of edges, whose path may contain commas. */
export function splitTopologies(text: string): string[] {
  return existsSync(text) ? [text] : [...new Set(text.split(/[,，]/))];
}

export function nodesOption(help: string, min = 1, max = NODES_MAX): Option {
  return listOption('nodes', { ...sizes(min, max), help });
}

export function seedOption(): Option {
  return singleOption('--seed <s>', SEED).default(1);
}

export function runsOption(usual?: string): Option {
  return singleOption('--runs <r>', {
    ...RUNS,
    help: RUNS.help + (usual ? ` (usually ${usual})` : ''),
  });
}

export function workersOption(): Option {
  return new Option('--workers <n>', 'number of cores to use')
    .argParser(integerBetween(1, 1024))
    .default(usableCores(), 'all');
}

export function measureOption(names: readonly string[]): Option {
  const help = `main metric for the table and chart, such as ${names.slice(-2).join(' or ')}`;
  return new Option('--measure <name>', help).argParser((name) => {
    if (names.includes(name)) return name;
    const nearest = nearestName(name, names);
    throw new InvalidArgumentError(
      nearest ? `Use ${nearest}.` : `Expected one of ${names.join(', ')}.`,
    );
  });
}

/** Prints a warning that starts with the name of a parameter. */
export function warn(warning: string): void {
  const text = warning.replace(/^\w+/, (name) => `--${kebabCase(name)}`);
  writeError(wantsChinese(process.argv, process.env) ? chineseError(text) : text);
}

function singleOption(flags: string, parameter: Parameter): Option {
  return new Option(flags, parameter.help).argParser(parser((text) => readValue(parameter, text)));
}

/** Lets commander report a bad value together with its flag. */
function parser<T>(read: (text: string) => T): (text: string) => T {
  return (text) => {
    try {
      return read(text);
    } catch (error) {
      throw new InvalidArgumentError((error as Error).message);
    }
  };
}

/** Option that takes one of the designs, also by a well-known name, or a file if allowed. */
export function designOption(
  description: string,
  designs: readonly string[],
  takesFile = false,
): Option {
  const option = new Option(
    '--design <name>',
    description + (takesFile ? '; an example such as swim; or a file such as ./agent.mjs' : ''),
  ).choices(designs);
  const parseChoice = option.parseArg!;
  return option.argParser((name, previous) => {
    if (takesFile && isDesignPath(name)) return name;
    const design = systemKey(name) ?? name;
    if (takesFile && !designs.includes(design))
      throw new InvalidArgumentError(
        `Allowed choices are ${designs.join(', ')}. ${EXAMPLES_ADVICE}`,
      );
    return parseChoice(designs.includes(design) ? design : name, previous);
  });
}
