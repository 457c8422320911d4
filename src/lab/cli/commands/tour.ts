import { Argument, type Command } from 'commander';
import { ExitCode } from '../../../cli/exit-codes.ts';
import { pasteable } from '../../../cli/invocation.ts';
import { writeJson } from '../../../cli/output.ts';
import { seedOption, workersOption } from '../options/flags.ts';
import {
  addTableFlags,
  checkOutputFlags,
  printText,
  writeResultFiles,
} from '../runner/result-files.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import { wrapped } from '../text/results.ts';
import { STOP_NAMES, type StopName } from '../tour/stops.ts';
import { TOUR_TEXTS } from '../tour/tour-texts.ts';
import { describeStop, runStop, type TourOptions, type Visit } from '../tour/visit.ts';

const HELP = `
Each stop states a claim, measures it, and prints the command that repeats the
measurement. Exits with 1 if the data doesn't support a claim.

Examples:
  hearsay sim tour
  hearsay sim tour load
  hearsay sim tour --lang zh --report tour.html`;

/** Leaves room for the indentation and a backslash. */
const COMMAND_COLUMNS = 76;

export function registerTour(sim: Command): void {
  const command = sim
    .command('tour')
    .description('measure twelve things that gossip is known for')
    .addArgument(stopsArgument())
    .addOption(seedOption())
    .addOption(workersOption())
    .option('--json', 'print JSON');
  addTableFlags(command).addHelpText('after', HELP).action(tour);
}

function stopsArgument(): Argument {
  const stops = new Argument('[stop...]', 'run only these stops, by name or number');
  const parse = stops.choices(STOP_NAMES).parseArg!.bind(stops);
  return stops.argParser((text, others) => parse(STOP_NAMES[Number(text) - 1] ?? text, others));
}

async function tour(
  names: readonly StopName[],
  flags: OutputFlags & TourOptions,
  command: Command,
): Promise<void> {
  checkOutputFlags(command, flags);
  const { charts: hint, intro, title, total } = TOUR_TEXTS[flags.lang];
  printText(flags, `${wrapped(title)}${wrapped(intro)}\n`);
  const visits: Visit[] = [];
  for (const name of new Set(names.length > 0 ? names : STOP_NAMES)) {
    const visit = describeStop(name, await runStop(name, flags));
    visits.push(visit);
    printText(flags, visitText(visit));
  }
  const holding = visits.filter(({ holds }) => holds).length;
  const summary = total(holding, visits.length);
  printText(flags, wrapped(flags.report ? summary : `${summary} ${hint}`));
  if (holding < visits.length) process.exitCode = ExitCode.Failed;
  if (flags.json === true)
    writeJson(
      visits.map(({ chart: _, table: __, ...fields }) => fields),
      2,
    );
  const rows = visits.flatMap(({ figures, holds, stop }) =>
    Object.entries(figures).map(([figure, value]) => ({
      stop,
      holds,
      figure,
      value: Number.isNaN(value) ? null : value,
    })),
  );
  const charts = visits.map((visit) => ({
    ...visit.chart,
    title: heading(visit),
    subtitle: visit.result,
    footnote: visit.command,
  }));
  await writeResultFiles(command, flags, rows, () => ({
    title,
    summary,
    charts,
    isSlides: true,
    table: '',
  }));
}

function heading({ claim, holds, stop }: Visit): string {
  return `${holds ? '✓' : '✗'} ${STOP_NAMES.indexOf(stop) + 1}. ${stop}: ${claim}`;
}

/** A long command continues on the next line, before one of its flags. */
function commandText(command: string): string {
  const [start = '', ...flags] = command.split(/ (?=--)/);
  const lines = [`$ ${pasteable(start)}`];
  for (const flag of flags) {
    if (lines.at(-1)!.length + flag.length < COMMAND_COLUMNS) lines.push(`${lines.pop()} ${flag}`);
    else lines.push(`    ${flag}`);
  }
  return lines.join(' \\\n');
}

function visitText(visit: Visit): string {
  const details = `${wrapped(visit.result)}\n${visit.table}\n${commandText(visit.command)}`;
  return `${wrapped(heading(visit))}${details.replaceAll(/^(?=.)/gm, '  ')}\n\n`;
}
