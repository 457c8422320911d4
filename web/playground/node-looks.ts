/** How nodes look: the shape says what a node does, the colour what the others know or believe. */
import { NodeState } from '../../src/lab/playground/node-history.ts';
import type { Question } from '../../src/lab/playground/settings.ts';
import type { Language } from '../shared/language.ts';
import type { NodeLook } from '../shared/node-sprites.ts';
import type { Frame } from './worker-messages.ts';

const LABELS = {
  en: {
    unaware: 'does not know',
    informed: 'knows',
    paused: 'paused',
    down: 'down',
    cutOff: 'cut off',
    running: 'running',
    suspected: 'suspected by others',
    dead: 'listed as dead by others',
    suspectedBy: (count: number) => `suspected by ${count}`,
    deadBy: (count: number) => `listed as dead by ${count}`,
  },
  zh: {
    unaware: '还不知道',
    informed: '已知道',
    paused: '已暂停',
    down: '已停机',
    cutOff: '已隔离',
    running: '运行中',
    suspected: '被其他节点怀疑',
    dead: '被其他节点判定为死亡',
    suspectedBy: (count: number) => `${count} 个节点怀疑它`,
    deadBy: (count: number) => `${count} 个节点判定它死亡`,
  },
} as const;

type Labels = (typeof LABELS)[Language];

/** In the order of `NodeState`. */
function newsLooks(labels: Labels): NodeLook[] {
  return [
    { label: labels.unaware, colour: 'unknown', shape: 'ring' },
    { label: labels.informed, colour: 'alive', shape: 'disc' },
    { label: labels.paused, colour: 'suspect', shape: 'bars' },
    { label: labels.down, colour: 'dead', shape: 'cross' },
  ];
}

const SHAPES = ['ring', 'disc', 'bars', 'cross'] as const;
const OPINION_COLOURS = ['alive', 'suspect', 'dead'] as const;

/** Looks of all states that `statesOf` returns. */
export function looksOf(question: Question, language: Language): readonly NodeLook[] {
  const labels = LABELS[language];
  if (question === 'news') return newsLooks(labels);
  return OPINION_COLOURS.flatMap((colour) =>
    SHAPES.map((shape, state) => ({ label: stateLabel(labels, question, state), colour, shape })),
  );
}

/** Looks that a legend explains. */
export function legendOf(question: Question, language: Language): readonly NodeLook[] {
  const labels = LABELS[language];
  if (question === 'news') return newsLooks(labels);
  return [
    { label: labels.running, colour: 'alive', shape: 'disc' },
    { label: labels.paused, colour: 'alive', shape: 'bars' },
    { label: labels.down, colour: 'alive', shape: 'cross' },
    { label: labels.suspected, colour: 'suspect', shape: 'square' },
    { label: labels.dead, colour: 'dead', shape: 'square' },
  ];
}

/** Returns the number of nodes for each look of the legend. */
export function legendCounts({ question, values }: Frame): readonly number[] {
  const counts = [0, 0, 0, 0, 0];
  if (question === 'news') {
    for (const state of values) counts[state]!++;
    return counts;
  }
  for (let node = 0; node < values.length / 3; node++) {
    const [state, suspects, dead] = valuesOf(values, node);
    counts[state - 1]!++; // All running nodes are informed.
    if (dead > 0) counts[4]!++;
    else if (suspects > 0) counts[3]!++;
  }
  return counts;
}

/** Returns the index of each node's look in a frame of `PlaygroundRun`. */
export function statesOf({ question, values }: Frame): Uint8Array {
  if (question === 'news') return Uint8Array.from(values);
  const nodes = values.length / 3;
  return Uint8Array.from({ length: nodes }, (_, node) => {
    const [state, suspects, dead] = valuesOf(values, node);
    const opinion = dead > 0 ? 2 : suspects > 0 ? 1 : 0;
    return opinion * SHAPES.length + state;
  });
}

/** Says the state of a node in words. */
export function describeNode(
  { question, values }: Frame,
  node: number,
  language: Language,
  isCutOff = false,
): string {
  const labels = LABELS[language];
  const [state, suspects, dead] =
    question === 'news' ? [values[node]!, 0, 0] : valuesOf(values, node);
  const parts = [stateLabel(labels, question, state)];
  if (isCutOff) parts.push(labels.cutOff);
  if (suspects > 0) parts.push(labels.suspectedBy(suspects));
  if (dead > 0) parts.push(labels.deadBy(dead));
  return `n${node}: ${parts.join(', ')}`;
}

/** State, number of others that suspect it, and number that list it as dead. */
function valuesOf(values: Uint16Array, node: number): readonly [number, number, number] {
  const nodes = values.length / 3;
  return [values[node]!, values[nodes + node]!, values[2 * nodes + node]!];
}

function stateLabel(labels: Labels, question: Question, state: number): string {
  if (state === NodeState.Paused) return labels.paused;
  if (state === NodeState.Down) return labels.down;
  if (question === 'members') return labels.running;
  return state === NodeState.Informed ? labels.informed : labels.unaware;
}
