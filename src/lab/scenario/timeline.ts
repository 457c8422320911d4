/** Opinions of all nodes about one member over time. They show why a member flapped. */
import { UsageError } from '../../core/index.ts';
import type { ProbePath } from '../../membership/contract/events.ts';
import { drawScenario } from '../../sim/scenario/draw-scenario.ts';
import { runScenario } from '../../sim/scenario/run-scenario.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { statusChangeOf, type DesignEvent, type Verdict } from '../designs/status-change.ts';
import { SCENARIO_DESIGNS } from '../designs/scenario-designs.ts';
import { milliseconds } from '../basics/statistics.ts';
import { hasMemberLists } from '../measures/spread-tracker.ts';
import type { ScenarioDesigns } from '../../sim/scenario/scenario-design.ts';

/**
 * `unsound`: alive but degraded. `unknown`: not in the list yet. `down`: the viewer itself isn't
 * running.
 */
export type Opinion = Verdict | 'unsound' | 'unknown' | 'down';

export interface OpinionSpan {
  readonly viewer: string;
  readonly opinion: Opinion;
  readonly fromMs: number;
  readonly toMs: number;
}

export interface Timeline {
  readonly member: string;
  readonly untilMs: number;
  /** Consecutive spans for each viewer. The member itself has none. */
  readonly spans: readonly OpinionSpan[];
  /** The first suspicion and the first death of each incarnation of the member. */
  readonly alarms: readonly Alarm[];
}

/** A node that was the first to suspect the member, or to declare it dead. */
export interface Alarm {
  readonly atMs: number;
  readonly viewer: string;
  readonly opinion: 'suspect' | 'dead';
  /** The failed probe, if the design reports it. */
  readonly path?: ProbePath;
}

interface Change {
  readonly atMs: number;
  readonly viewer: string;
  readonly member: string;
  readonly opinion: Opinion;
  readonly incarnation?: string;
  readonly path?: ProbePath | undefined;
}

/** @param member default: the member that was suspected or listed as dead the longest */
export function recordTimeline(
  given: Scenario,
  member?: string,
  designs: ScenarioDesigns = SCENARIO_DESIGNS,
): Timeline {
  const scenario = drawScenario(given);
  if (!hasMemberLists(scenario)) {
    throw new UsageError('BAD_OPTION', `design: ${scenario.design} has no member lists`);
  }
  const changes: Change[] = [];
  let names: readonly string[] = [];
  /** Nodes that know each other from the start. */
  let introduced: readonly string[] = [];
  runScenario(scenario, designs, (run) => {
    names = run.hosts.map(({ name }) => name);
    if (scenario.start === 'converged') {
      introduced = run.hosts.filter(({ isUp }) => isUp).map(({ name }) => name);
    }
    run.on((viewer, event) => {
      const opinion = opinionAfter(event as DesignEvent);
      if (opinion === undefined) return;
      const { counter, name, start } = (event as DesignEvent).member!;
      changes.push({
        atMs: run.elapsedMs,
        viewer: viewer.name,
        member: name,
        opinion,
        incarnation: `${start} ${counter}`,
        path: (event as DesignEvent).path,
      });
    });
    const wasUp = new Map(names.map((name) => [name, true]));
    for (const { atMs } of scenario.faults) {
      run.at(atMs, () => {
        for (const { isUp, name } of run.hosts) {
          if (isUp === wasUp.get(name)) continue;
          wasUp.set(name, isUp);
          const opinion = isUp ? 'unknown' : 'down';
          changes.push({ atMs: run.elapsedMs, viewer: name, member: ANY, opinion });
        }
      });
    }
  });
  const shown = member ?? mostDoubted(changes, scenario.untilMs) ?? names[0]!;
  if (!names.includes(shown))
    throw new UsageError('BAD_OPTION', `member: there is no node named ${shown}`);
  const { untilMs } = scenario;
  const viewers = names.filter((name) => name !== shown);
  const spans = viewers.flatMap((viewer) => {
    const isIntroduced = introduced.includes(viewer) && introduced.includes(shown);
    return spansOf(viewer, shown, changes, untilMs, isIntroduced ? 'alive' : 'unknown');
  });
  return { member: shown, untilMs, spans, alarms: alarmsAbout(shown, changes) };
}

/** Undefined if the event changes no opinion. */
function opinionAfter(event: DesignEvent): Opinion | undefined {
  const { type, member } = event;
  const isQuality = type === 'member-unsound' || type === 'member-sound';
  const verdict =
    isQuality && member?.status === 'alive' ? 'alive' : statusChangeOf(event)?.verdict;
  return verdict === 'alive' && member?.quality === 'unsound' ? 'unsound' : verdict;
}

function alarmsAbout(shown: string, changes: readonly Change[]): Alarm[] {
  const known = new Set<string>();
  return changes.flatMap(({ atMs, incarnation, member, opinion, path, viewer }) => {
    const alarm = `${opinion} ${incarnation}`;
    const isAlarm = opinion === 'suspect' || opinion === 'dead';
    if (member !== shown || !isAlarm || known.has(alarm)) return [];
    known.add(alarm);
    return [{ atMs: milliseconds(atMs), viewer, opinion, ...(path && { path }) }];
  });
}

/** The member that was suspect or dead for the longest time, added up over all viewers. */
function mostDoubted(changes: readonly Change[], untilMs: number): string | undefined {
  const doubtedMs = new Map<string, number>();
  const doubts = new Map<string, Set<string>>();
  for (const { atMs, member, opinion, viewer } of changes) {
    const doubted = doubts.get(viewer) ?? new Set();
    doubts.set(viewer, doubted);
    const add = (name: string, ms: number): void =>
      void doubtedMs.set(name, (doubtedMs.get(name) ?? 0) + ms);
    if (opinion === 'suspect' || opinion === 'dead') {
      if (!doubted.has(member)) add(member, untilMs - atMs);
      doubted.add(member);
    } else {
      for (const name of member === ANY ? [...doubted] : [member]) {
        if (doubted.delete(name)) add(name, atMs - untilMs);
      }
    }
  }
  return [...doubtedMs].toSorted((a, b) => b[1] - a[1])[0]?.[0];
}

function spansOf(
  viewer: string,
  member: string,
  changes: readonly Change[],
  untilMs: number,
  first: Opinion,
): OpinionSpan[] {
  const spans: OpinionSpan[] = [];
  let opinion = first;
  let fromMs = 0;
  const endSpan = (toMs: number): void => {
    if (toMs > fromMs) spans.push({ viewer, opinion, fromMs, toMs });
    fromMs = toMs;
  };
  for (const change of changes) {
    const isRelevant = change.member === member || change.member === ANY;
    if (change.viewer !== viewer || !isRelevant || change.opinion === opinion) continue;
    endSpan(milliseconds(change.atMs));
    opinion = change.opinion;
  }
  endSpan(untilMs);
  return spans;
}

/** Stands for all members when a viewer stops or restarts. No node has this name. */
const ANY = '';
