/** `--design FILE`, and the flags that become options of the file. */
import { InvalidArgumentError, Option, type Command } from 'commander';
import { exitWithUsageError, integerBetween, parseMilliseconds } from '../../../cli/flags.ts';
import { writeError } from '../../../cli/output.ts';
import type { Language } from '../../../cli/text/language.ts';
import { definedOnly } from '../../../core/defined-only.ts';
import type { OwnDesign } from '../../own/own-design.ts';
import type { OwnOptions } from '../../own/own-config.ts';
import { parseSweepValue } from '../../sweep/sweep-value.ts';
import { EXAMPLES_ADVICE, isExample } from '../../own/examples.ts';
import { splitTopologies } from '../options/flags.ts';
import { fileOf, isDesignPath } from '../options/design-path.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { systemKey } from '../../designs/system-names.ts';
import type { Topology } from '../../../sim/scenario/topology.ts';

export interface OwnFlags {
  readonly design?: string | readonly string[];
  readonly set?: OwnOptions;
  readonly fanout?: unknown;
  readonly mode?: unknown;
  readonly topology?: readonly string[];
  readonly peers?: number;
  readonly interval?: number;
}

/** Adds those of the flags that the command lacks, and refuses them without a file. */
export function addOwnFlags(command: Command, ...more: readonly Option[]): Command {
  const added = [
    new Option(
      '--design <file>',
      'your own protocol, such as ./agent.mjs, or an example such as swim',
    ).argParser(parsePath),
    new Option('--set <name=value>', 'set an option for your protocol; repeatable').argParser(
      addOption,
    ),
    new Option('--fanout <k>', 'passed to your protocol as options.fanout').argParser(
      integerBetween(1, 64),
    ),
    new Option('--mode <mode>', 'passed to your protocol as options.mode'),
    new Option('--interval <time>', 'passed to your protocol as options.intervalMs').argParser(
      parseMilliseconds,
    ),
    new Option('--peers <k>', 'each node starts out knowing only k others').argParser(
      integerBetween(1, 64),
    ),
    new Option(
      '--topology <name>',
      'sets node.peers: full, line, ring, grid, tree, or a file of edges',
    ).argParser(splitTopologies),
    new Option('--largest-component', 'use only the largest connected part of a file of edges'),
    new Option('--ignore-weights', 'read only the two nodes of each edge in a file'),
    ...more,
  ].filter(({ long }) => !command.options.some((option) => option.long === long));
  for (const option of added)
    command.addOption(option.helpGroup('Your own protocol (docs/lab/own-gossip.md):'));
  const { length: argumentCount } = command.registeredArguments;
  return command.allowExcessArguments().hook('preAction', () => {
    const extra = command.args[argumentCount];
    if (extra !== undefined) {
      const designs = command.args.filter(
        (word) => /\.[cm]?[jt]s$/.test(word) || systemKey(word) || isExample(word),
      );
      const advice = designs.length > 0 ? `write --design ${designs.join()}` : `leave out ${extra}`;
      exitWithUsageError(command, 'too many arguments', advice);
    }
    const given = added.find((one) => command.getOptionValueSource(one.attributeName()) === 'cli');
    const path = ownPathOf(command);
    if (given !== undefined && path === undefined)
      exitWithUsageError(
        command,
        given.long!,
        'only applies to your own protocol: add --design ./agent.mjs',
      );
    if (path !== undefined && !isExample(path) && fileOf(path) !== path)
      writeError(OWN_TEXTS[command.opts<{ lang?: Language }>().lang ?? 'en'].shipped(path));
  });
}

/** Adds the flags, and loads the file before the command runs. Afterwards, says what was unused. */
export function addOwnDesign(command: Command, ...more: readonly Option[]): Command {
  let design: OwnDesign | undefined;
  return addOwnFlags(command, ...more)
    .hook('preAction', async () => {
      const path = ownPathOf(command);
      if (path === undefined) return;
      const { loadDesign } = await import('./loaded-design.ts');
      const { check, lang } = command.opts<{ check?: boolean; lang: Language }>();
      const [options, topology] = [ownOptionsOf(command), await ownTopologyOf(command)];
      for (const [name, value] of Object.entries(options))
        if (/^[\d.]+(m?s)?(,[\d.]+(m?s)?)+$/.test(String(value)))
          writeError(OWN_TEXTS[lang].listed(name));
      design = await loadDesign({ path, options, topology, check });
      for (const name of design.ignoredExports) writeError(OWN_TEXTS[lang].ignored(name));
    })
    .hook('postAction', () => {
      if (design === undefined) return;
      const texts = OWN_TEXTS[command.opts<{ lang: Language }>().lang];
      for (const option of design.unreadOptions)
        writeError(
          (option === 'intervalMs' ? texts.onlyRounds : texts.unread)(design.name, option),
        );
      for (const check of design.skippedChecks) writeError(texts.skipped(check));
    });
}

export function ownPathOf(command: Command): string | undefined {
  const { design = '' } = command.opts<OwnFlags>();
  return [design].flat().find(isDesignPath);
}

/** Leaves out lists, because each run gets one of their values. */
export function ownOptionsOf(command: Command): OwnOptions {
  const { fanout, interval: intervalMs, mode, peers, set } = command.opts<OwnFlags>();
  const flags = Object.entries(definedOnly({ fanout, intervalMs, mode, peers }));
  const single = flags.map((flag) => flag.flat()).filter(({ length }) => length === 2);
  return { ...Object.fromEntries(single), ...set };
}

/** Undefined for a list, because each run gets one of its values. */
export async function ownTopologyOf(command: Command): Promise<Topology | undefined> {
  const { topology = [] } = command.opts<OwnFlags>();
  if (topology.length > 1 && !['converge', 'run', 'sweep'].includes(command.name()))
    exitWithUsageError(
      command,
      '--topology',
      'only `hearsay sim converge`, `run` and `sweep` accept a list',
    );
  if (topology.length !== 1) return undefined;
  return (await import('./own-settings.ts')).readTopology(topology[0]!, command);
}

function parsePath(text: string): string {
  if (isDesignPath(text)) return text;
  throw new InvalidArgumentError(`Expected a file such as ./agent.mjs. ${EXAMPLES_ADVICE}`);
}

function addOption(text: string, earlier: OwnOptions | undefined): OwnOptions {
  const [, name, value] = /^\s*([\p{L}\w$]+)\s*=\s*(\S.*?)\s*$/su.exec(text) ?? [];
  if (name === undefined)
    throw new InvalidArgumentError('Expected a name and a value, such as deadMs=5000.');
  if (name === 'peers') throw new InvalidArgumentError('Use --peers.');
  return { ...earlier, [name]: parseSweepValue(value!) };
}
