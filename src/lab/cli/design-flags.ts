import { Option, type Command } from 'commander';
import { DESIGN_NAMES, type DesignName } from '../membership/trial.ts';
import { lossOption, nodesOption, runsOption, seedOption } from './flags.ts';
import { systemKey } from '../systems/system-names.ts';
import { isDesignPath } from './own/design-path.ts';

/** Option that takes one of the designs, also by a well-known name, or a file if allowed. */
export function designOption(
  description: string,
  designs: readonly string[],
  takesFile = false,
): Option {
  const option = new Option(
    '--design <name>',
    description + (takesFile ? '; or a file such as ./agent.mjs' : ''),
  ).choices(designs);
  const parseChoice = option.parseArg!;
  return option.argParser((name, previous) => {
    if (takesFile && isDesignPath(name)) return name;
    const design = systemKey(name) ?? name;
    return parseChoice(designs.includes(design) ? design : name, previous);
  });
}

/** Options of `sim converge` and `sim detect`. */
export interface CommonFlags {
  readonly design: DesignName;
  readonly nodes?: number;
  readonly loss: number;
  readonly seed: number;
  readonly runs?: number;
}

export function addCommonFlags(command: Command): Command {
  const design = designOption(
    'protocol to test: hearsay is that of this library',
    DESIGN_NAMES,
    true,
  );
  return command
    .addOption(design.default('heartbeat'))
    .addOption(nodesOption('cluster sizes'))
    .addOption(lossOption())
    .addOption(seedOption())
    .addOption(runsOption())
    .option('--json', 'print JSON: one object, or an array with --runs or lists');
}
