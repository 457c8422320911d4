import type { Replay, ReplayResult } from '../../../sim/scenario/replay.ts';
import { clusterSize } from '../../../sim/scenario/scenario-nodes.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { PROGRAM_SEARCHES } from '../../verify/application/program-searches.ts';
import { english, type SimTexts } from '../text/english.ts';
import { faultText } from '../text/fault-text.ts';
import type { Language } from '../../../cli/text/language.ts';
import type { ResultReport } from './html-report.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import { printable } from '../../../core/printable.ts';

/** `3 nodes, 2 faults, 1 command, 60 s` */
export function scenarioText(
  { nodes, faults, untilMs }: Pick<Scenario, 'nodes' | 'faults' | 'untilMs'>,
  texts: SimTexts,
): string {
  const size = clusterSize({ nodes });
  const happened = faults.filter(({ atMs }) => atMs <= untilMs);
  const commands = happened.filter(({ type }) => type === 'command').length;
  return texts.scenario(size, happened.length - commands, commands, Math.round(untilMs / 1000));
}

/** The scenario with its faults, then the result of the replay. */
export function replayReport(
  replay: Replay,
  { isSame, builds, outcome }: ReplayResult,
  lang: Language,
): ResultReport {
  const { scenario, traceHash } = replay;
  const { design, seed } = scenario;
  const [texts, common] = [TEXTS[lang], SIM_TEXTS[lang]];
  const summary = isSame ? texts.same(traceHash) : texts.other(outcome.traceHash, traceHash);
  const lines = [
    `${common.system(design)}, ${scenarioText(scenario, common)}, ${common.seeds(seed, seed)}`,
    ...faultLines(scenario, lang),
    summary,
  ];
  if (builds !== undefined) lines.push(texts.builds(builds.recorded, builds.running));
  for (const { checker, atMs, node, text } of outcome.violations) {
    lines.push(`${Math.round(atMs)} ms: ${common.run.violation(checker, node)}: ${text}`);
  }
  if (outcome.violations.length === 0) lines.push(common.run.violations(0));
  if (outcome.failure !== undefined) lines.push(...outcome.failure.text.split('\n'));
  return { title: texts.question, summary, charts: [], table: lines.map(printable).join('\n') };
}

/** Faults in order of time. */
export function faultMarks(
  { faults }: Scenario,
  texts: SimTexts = english,
): { atMs: number; text: string }[] {
  return faults
    .map((fault) => ({ atMs: fault.atMs, text: faultText(fault, texts.faults) }))
    .toSorted((a, b) => a.atMs - b.atMs);
}

/** Faults, starts in an application, and starts with the name of another node, by time. */
function faultLines(scenario: Scenario, lang: Language): string[] {
  const { design, nodes } = scenario;
  const starts = (typeof nodes === 'number' ? [] : nodes)
    .filter(({ name, member = name }) => member !== name || PROGRAM_SEARCHES.has(design))
    .map(({ atMs = 0, name, member }) => ({ atMs, text: TEXTS[lang].starts(name, member) }));
  return [...starts, ...faultMarks(scenario, SIM_TEXTS[lang])]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => `${Math.round(atMs)} ms: ${text}`);
}

const en = {
  question: 'Does the replay match the recording?',
  same: (hash: string): string => `trace ${hash}, as recorded`,
  other: (hash: string, recorded: string): string => `trace ${hash}, but ${recorded} was recorded`,
  builds: (recorded: string, running: string): string =>
    `recorded by ${recorded}, replayed by ${running}: traces may differ`,
  starts: (node: string, member?: string): string =>
    `${node} starts${member === undefined ? '' : ` as ${member}`}`,
};

const zh: typeof en = {
  question: '记录的运行能重现吗？',
  same: (hash) => `轨迹 ${hash}，与记录一致`,
  other: (hash, recorded) => `轨迹 ${hash}，但记录的是 ${recorded}`,
  builds: (recorded, running) => `由 ${recorded} 记录，由 ${running} 重放：轨迹可能不同`,
  starts: (node, member) => `${node} ${member === undefined ? '' : `以 ${member} 的名字`}启动`,
};

const TEXTS = { en, zh };
