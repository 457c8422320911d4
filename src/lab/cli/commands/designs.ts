import type { Command } from 'commander';
import { writeJson } from '../../../cli/output.ts';
import { wrap } from '../../../cli/text/width.ts';
import type { Row } from '../../../core/table.ts';
import { designKey } from '../../../sim/scenario/find-design.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { DESIGN_OPTIONS } from '../../designs/design-options.ts';
import { SYSTEM_NAMES, type SystemKey } from '../../designs/system-names.ts';
import { designOption } from '../options/flags.ts';
import { alignedTable, wrapped } from '../text/results.ts';
import {
  addTableFlags,
  checkOutputFlags,
  printText,
  writeResultFiles,
} from '../runner/result-files.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import type { Language } from '../../../cli/text/language.ts';

interface DesignsFlags extends OutputFlags {
  readonly design?: SystemKey;
}

type ListedOption = {
  readonly option: string;
  readonly default: Row[string];
  readonly native: string | null;
  readonly meaning: string | null;
};

interface ListedDesign {
  readonly design: SystemKey;
  readonly title: string;
  readonly aliases: readonly string[];
  readonly commands: readonly string[];
  readonly options: readonly ListedOption[];
}

const HELP = `
Examples:
  hearsay sim designs
  hearsay sim designs consul`;

export function registerDesigns(sim: Command): void {
  const all = Object.keys(SYSTEM_NAMES);
  const command = addTableFlags(sim.command('designs'))
    .description('list the systems with their options, defaults and native names')
    .argument('[name]', 'show only this system')
    .addOption(designOption('same as the name argument', all))
    .option('--json', 'print JSON: an array with one object per system')
    .addHelpText('after', HELP)
    .action(async (name: string | undefined, flags: DesignsFlags) => {
      checkOutputFlags(command, flags);
      const { design: wanted = name, lang } = flags;
      const keys = wanted === undefined ? all : [designKey(wanted, SYSTEM_NAMES)];
      const designs = keys.map((key) => listed(key as SystemKey, lang));
      const { columns, summary, title } = TEXTS[lang];
      const textOf = (body: (options: readonly ListedOption[]) => string): string =>
        designs.map((one) => `${headText(one, lang)}\n${body(one.options)}`).join('\n');
      if (flags.json === true) writeJson(designs, 2);
      else
        printText(flags, `${textOf((options) => optionsText(options, lang))}\n${wrapped(summary)}`);
      const rows = designs.flatMap(({ design, options }) =>
        options.map((one) => ({ design, ...one })),
      );
      await writeResultFiles(command, flags, rows, () => ({
        title,
        summary,
        charts: [],
        table: textOf((options) => alignedTable(options, columns)),
      }));
    });
}

function listed(design: SystemKey, lang: Language): ListedDesign {
  const options = DESIGN_OPTIONS[design].map((one) => ({
    option: one.name,
    default: one.default,
    native: one.native ?? null,
    meaning: one[lang] ?? null,
  }));
  return {
    design,
    ...SYSTEM_NAMES[design],
    commands: SCENARIO_DESIGNS[design]!.commands!,
    options,
  };
}

function headText({ aliases, commands, design, title }: ListedDesign, lang: Language): string {
  const names = [design, ...aliases].join(', ');
  return `${title} (design: ${names})\n${wrapped(TEXTS[lang].commands + commands.join(', '))}`;
}

/** A table of all four columns would not fit a terminal. */
function optionsText(options: readonly ListedOption[], lang: Language): string {
  const setting = (one: ListedOption): string =>
    `${one.option}=${one.default === '' ? "''" : one.default}`;
  const lines = options
    .filter(({ meaning }) => meaning !== null)
    .flatMap((one) => [
      `  ${setting(one).padEnd(28)}${one.native ?? ''}\n`,
      ...wrap(one.meaning!, 72).map((line) => `      ${line}\n`),
    ]);
  const others = options
    .filter(({ meaning }) => meaning === null)
    .map(setting)
    .join(', ');
  return lines.join('') + (others && `\n${wrapped(TEXTS[lang].others + others)}`);
}

const en = {
  title: 'What options does each system have?',
  summary:
    'Each option is shown with its default and its name in the real system. ' +
    'Set it under `config` in a scenario, or with --vary.',
  commands: 'Commands: ',
  others: 'Explained in docs/contributing/protocol.md: ',
  columns: {},
};

const zh: typeof en = {
  title: '各系统有哪些选项？',
  summary:
    '每个选项后是默认值，旁边是它在真实系统中的名字。可在场景的 `config` 中或用 --vary 设置。',
  commands: '命令：',
  others: '以下选项见 docs/contributing/protocol.md：',
  columns: { option: '选项', default: '默认值', native: '原生名称', meaning: '含义' },
};

const TEXTS = { en, zh };
