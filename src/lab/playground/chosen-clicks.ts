import { firstHalf, type Click } from './clicks.ts';
import { PRESETS } from './presets.ts';
import { rivalPreset, type Rival } from './rival.ts';
import { isCloseUp, type PlaygroundSettings } from './settings.ts';

/** Simulated time before a fault that is played. A close-up plays in slow motion. */
const LEAD_MS = { closeUp: 200, crowd: 1000 };

/** Actions that people chose, and the size of the cluster at that time. */
export interface ChosenClicks {
  readonly clicks: readonly Click[];
  readonly nodes: number;
}

/**
 * Returns the actions of a run: those that people chose, as far as they fit the settings, or those
 * that the question asks about.
 */
export function clicksFor(
  settings: PlaygroundSettings,
  chosen: ChosenClicks | undefined,
  rival?: Rival,
): readonly Click[] {
  if (chosen === undefined) return askedClicks(settings, rival);
  return resized(chosen, settings.nodes).flatMap((click) => fitted(click, settings.nodes));
}

/** The parts of the chosen actions that are left out, because the cluster lacks their nodes. */
export function skippedClicks(chosen: ChosenClicks, nodes: number): readonly Click[] {
  return resized(chosen, nodes).flatMap((click) => {
    if (click.type === 'heal') return [];
    const missing = click.nodes.filter((node) => node >= nodes);
    return missing.length === 0 ? [] : [{ ...click, nodes: missing }];
  });
}

/**
 * Actions that a question asks about: in `members`, the last node crashes when all systems are
 * ready.
 */
export function askedClicks(
  { nodes, preset, question }: PlaygroundSettings,
  rival?: Rival,
): readonly Click[] {
  if (question === 'news') return [];
  const other = rivalPreset(rival) ?? preset;
  const atMs = Math.max(PRESETS[preset].members.settledMs, PRESETS[other].members.settledMs);
  return [{ type: 'crash', nodes: [nodes - 1], atMs }];
}

/** Moment from which a run is played: the start of the news, or just before the first fault. */
export function openingMs(settings: PlaygroundSettings, clicks: readonly Click[]): number {
  if (settings.scene?.fromMs !== undefined) return settings.scene.fromMs;
  if (settings.question === 'news' || clicks.length === 0) return 0;
  const firstMs = Math.min(...clicks.map(({ atMs }) => atMs));
  return Math.max(0, firstMs - (isCloseUp(settings) ? LEAD_MS.closeUp : LEAD_MS.crowd));
}

/** A split in halves stays one at any size. */
function resized(chosen: ChosenClicks, nodes: number): readonly Click[] {
  const half = firstHalf(chosen.nodes).join();
  return chosen.clicks.map((click) =>
    click.type === 'partition' && click.nodes.join() === half && nodes !== chosen.nodes
      ? { ...click, nodes: firstHalf(nodes) }
      : click,
  );
}

/** Leaves out the nodes that a smaller cluster lacks. */
function fitted(click: Click, nodes: number): readonly Click[] {
  if (click.type === 'heal') return [click];
  const left = click.nodes.filter((node) => node < nodes);
  if (left.length === 0) return [];
  const isWhole = click.type === 'partition' && left.length === nodes;
  if (isWhole) return [{ ...click, nodes: firstHalf(nodes) }];
  return [left.length === click.nodes.length ? click : { ...click, nodes: left }];
}
