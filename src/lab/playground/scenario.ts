import type { Scenario } from '../../sim/scenario/scenario.ts';
import { faultsOf, timelineEntryOf, type Click } from './clicks.ts';
import { sceneOf } from './scenes.ts';
import { PRESETS, type PlaygroundPreset } from './presets.ts';
import { latencyOf, roomOf, stopOf, type PlaygroundSettings } from './settings.ts';

/** Where and when the news begins. */
const FIRST_PUBLICATION: Click = { atMs: 0, type: 'publish', nodes: [0] };

/** A playground run as a scenario. `hearsay sim run` prints the same trace hash. */
export function scenarioOf(
  settings: PlaygroundSettings,
  clicks: readonly Click[] = [],
  untilMs = 60_000,
  build = '',
): Scenario {
  return {
    ...commonFields(settings, untilMs, build),
    faults: [
      ...(sceneOf(settings).faults ?? []),
      ...withFirstPublication(settings, clicks).flatMap(faultsOf),
    ],
  };
}

/** The same in the format of scenario files, which is short even for many nodes. */
export function scenarioFileOf(
  settings: PlaygroundSettings,
  clicks: readonly Click[],
  untilMs: number,
  build: string,
): object {
  return {
    ...commonFields(settings, untilMs, build),
    timeline: [
      ...(sceneOf(settings).faults ?? []),
      ...withFirstPublication(settings, clicks).map(timelineEntryOf),
    ],
  };
}

function withFirstPublication(
  { question }: PlaygroundSettings,
  clicks: readonly Click[],
): readonly Click[] {
  return question === 'news' ? [FIRST_PUBLICATION, ...clicks] : clicks;
}

function commonFields(
  settings: PlaygroundSettings,
  untilMs: number,
  build: string,
): Omit<Scenario, 'faults'> {
  const { loss, seed } = settings;
  const { config, design } = designOf(settings);
  const { config: added, nodes = settings.nodes, start = 'converged' } = sceneOf(settings);
  return {
    version: 1,
    build,
    seed,
    design,
    config: { ...config, ...added },
    nodes,
    start,
    network: { latency: latencyOf(settings), loss },
    untilMs,
    checks: [],
  };
}

function designOf(settings: PlaygroundSettings): Pick<Scenario, 'design' | 'config'> {
  const { fanout, intervalMs, mode, question } = settings;
  const { members }: PlaygroundPreset = PRESETS[settings.preset];
  if (question === 'news') {
    const room = roomOf(settings);
    const config = { mode, fanout, intervalMs, ...stopOf(settings) };
    return { design: 'rumor', config: room < 1 ? { ...config, room } : config };
  }
  const { options } = members;
  const config = {
    ...members.config,
    ...(options.mode !== undefined && { [options.mode]: mode }),
    ...(options.fanout !== undefined && { [options.fanout]: fanout }),
    ...(options.intervalMs !== undefined && { [options.intervalMs]: intervalMs }),
  };
  return { design: members.design, config };
}
