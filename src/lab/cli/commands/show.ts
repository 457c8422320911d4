import { Option, type Command } from 'commander';
import { recordEventRoute, type EventRoute } from '../../scenario/event-route.ts';
import { recordTimeline, type Opinion } from '../../scenario/timeline.ts';
import type { Row } from '../../../core/table.ts';
import { drawScenario } from '../../../sim/scenario/draw-scenario.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { eventRouteChart } from '../charts/event-route-chart.ts';
import type { ResultReport } from '../reports/html-report.ts';
import {
  addOutputFlags,
  checkOutputFlags,
  printText,
  writeResultFiles,
} from '../runner/result-files.ts';
import type { OutputFlags } from '../runner/result-files.ts';
import { timelineChart } from '../charts/timeline-chart.ts';
import { definedOnly } from '../../../core/defined-only.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { designOption } from '../options/flags.ts';
import { exitWithUsageError, integerBetween } from '../../../cli/flags.ts';
import { writeJson } from '../../../cli/output.ts';
import type { SimTexts } from '../text/english.ts';
import { faultMarks } from '../reports/replay-text.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { causesText, timelineText } from '../text/timeline-text.ts';
import { SEED_MAX } from '../../basics/parameter.ts';
import { readScenarioFile, scenarioIn } from '../scenario/scenario-file.ts';
import { alignedTable, wrapped } from '../text/results.ts';
import { checkCost } from '../progress/check-cost.ts';
import { scenarioCost } from '../../runner/run-cost.ts';
import { knownDesigns, ownDesign } from '../own/loaded-design.ts';
import { addOwnDesign } from '../own/own-flags.ts';

interface ShowFlags extends OutputFlags {
  readonly design?: string;
  readonly member?: string;
  readonly event?: number;
  readonly seed?: number;
}

const HELP = `
Runs a scenario or recorded run and draws each node's view of one member over
time. By default, it picks the member that was suspected or listed as dead the
longest. With --event, it shows when an event reached each node, and from whom.

Examples:
  hearsay sim show flapping-link.yaml
  hearsay sim show violation.json --member n3 --report why.html
  hearsay sim show broadcast-storm.yaml --event 1`;

export function registerShow(sim: Command): void {
  const command = addOutputFlags(sim.command('show'))
    .argument('[file]', 'a scenario or a recorded run')
    .description("draw each node's view of a member over time")
    .option('--member <name>', 'the member to show')
    .addOption(
      new Option('--event <n>', 'show the n-th published event instead')
        .argParser(integerBetween(1, 1_000_000))
        .conflicts('member'),
    )
    .addOption(designOption("protocol, overriding the file's", Object.keys(SCENARIO_DESIGNS), true))
    .option('--seed <s>', "random seed, overriding the file's", integerBetween(0, SEED_MAX))
    .option('--json', 'print JSON')
    .addHelpText('after', HELP)
    .action(async (file: string | undefined, flags: ShowFlags) => {
      checkOutputFlags(command, flags);
      ownDesign()?.requireMembers();
      if (ownDesign() && flags.event !== undefined)
        exitWithUsageError(command, '--event', 'cannot be used with --design FILE');
      const scenario = readScenarioFile(command, file, (data) =>
        drawScenario(scenarioIn(data, definedOnly({ design: flags.design, seed: flags.seed }))),
      );
      checkCost(command, scenarioCost(scenario));
      const texts = SIM_TEXTS[flags.lang];
      const { event, member } = flags;
      const shown =
        event === undefined
          ? showMember(scenario, member, texts)
          : showEvent(scenario, event, texts);
      if (flags.json === true) writeJson(shown.result, 2);
      else printText(flags, shown.table);
      const source =
        scenario.title ??
        `${texts.system(scenario.design)}, ${texts.seeds(scenario.seed, scenario.seed)}`;
      await writeResultFiles(command, flags, shown.rows, () => ({
        ...shown,
        table: `${source}\n\n${shown.table}`,
      }));
    });
  addOwnDesign(command);
}

interface Shown extends ResultReport {
  /** Printed as JSON. */
  readonly result: object;
  /** Written as CSV. */
  readonly rows: readonly Row[];
}

function showMember(scenario: Scenario, member: string | undefined, texts: SimTexts): Shown {
  const timeline = recordTimeline(scenario, member, knownDesigns());
  const faults = faultMarks(scenario, texts);
  const viewers = (opinion?: Opinion): number => {
    const spans = timeline.spans.filter(
      (span) => opinion === undefined || span.opinion === opinion,
    );
    return new Set(spans.map(({ viewer }) => viewer)).size;
  };
  return {
    result: timeline,
    summary: texts.show.summary(timeline.member, viewers(), viewers('suspect'), viewers('dead')),
    rows: timeline.spans.map((span) => ({ ...span })),
    title: texts.show.question(timeline.member),
    charts: [timelineChart(timeline, faults, texts)],
    table: `${timelineText(timeline, texts)}\n${causesText(timeline, faults, texts)}`,
  };
}

function showEvent(scenario: Scenario, number: number, texts: SimTexts): Shown {
  const route = recordEventRoute(scenario, number);
  const { missing, receipts } = route;
  const time = texts.duration(receipts.at(-1)?.afterMs ?? 0);
  return {
    result: route,
    summary: texts.show.event.summary(receipts.length, receipts.length + missing.length, time),
    rows: route.receipts.map((receipt) => ({ ...receipt })),
    title: texts.show.event.question(number),
    charts: [eventRouteChart(route, texts)],
    table: eventRouteText(route, texts),
  };
}

/** One line for each node that received the event, by time. */
function eventRouteText(route: EventRoute, { seconds, show }: SimTexts): string {
  const { columns, missing, published } = show.event;
  const rows = route.receipts.map(({ afterMs, copies, from, hops, node }) => ({
    [columns.afterMs]: afterMs.toFixed(1),
    [columns.node]: node,
    [columns.from]: from,
    [columns.hops]: hops,
    [columns.copies]: copies,
  }));
  const at = seconds((route.publishedMs / 1000).toFixed(1));
  const head = published(route.event, route.publisher, at);
  const table = rows.length === 0 ? '' : `\n${alignedTable(rows)}`;
  const others = route.missing.length === 0 ? '' : `\n${wrapped(missing(route.missing))}`;
  return `${head}\n${table}${others}`;
}
