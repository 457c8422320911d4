/** How nodes look: what a node does, what it knows, and what the others believe of it. */
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { ListedAs } from '../../src/lab/playground/opinions.ts';
import { ownTermOf, type Wording } from '../../src/lab/playground/packet-words.ts';
import type { Question } from '../../src/lab/playground/settings.ts';
import type { NodeLook } from '../shared/node-sprites.ts';
import type { Frame } from './worker-messages.ts';

const LABELS = {
  en: {
    unaware: 'not reached',
    informed: 'has the update',
    paused: 'paused',
    down: 'down',
    cutOff: 'isolated',
    running: 'running',
    calm: 'running, no failure detected',
    suspects: 'suspects a failure',
    knows: 'aware of the failure',
    suspected: 'running, but suspected',
    dead: 'running, but marked dead',
    suspectedBy: (count: number) => `suspected by ${count}`,
    deadBy: (count: number) => `marked dead by ${count}`,
  },
  zh: {
    unaware: '还不知道',
    informed: '已知道',
    paused: '已暂停',
    down: '已停机',
    cutOff: '已隔离',
    running: '运行中',
    calm: '运行中，未察觉故障',
    suspects: '怀疑有故障',
    knows: '已得知故障',
    suspected: '仍在运行，却被怀疑',
    dead: '仍在运行，却被判定死亡',
    suspectedBy: (count: number) => `${count} 个节点怀疑它`,
    deadBy: (count: number) => `${count} 个节点判定它死亡`,
  },
};

type Labels = (typeof LABELS)['en'];

/** Adds the system's own names, such as PFAIL, to the labels that they stand for. */
function labelsOf(wording: Wording): Labels {
  const labels = LABELS[wording.language];
  const [suspect, dead] = ['suspect', 'dead'].map((status) => ownTermOf(status, wording));
  const named = (label: string, term: string | undefined): string => {
    if (term === undefined) return label;
    return wording.language === 'zh' ? `${label}（${term}）` : `${label} (${term})`;
  };
  return {
    ...labels,
    suspects: named(labels.suspects, suspect),
    suspected: named(labels.suspected, suspect),
    suspectedBy: (count) => named(labels.suspectedBy(count), suspect),
    knows: named(labels.knows, dead),
    dead: named(labels.dead, dead),
    deadBy: (count) => named(labels.deadBy(count), dead),
  };
}

/** In the order of `NodeState`. */
function newsLooks(labels: Labels): NodeLook[] {
  return [
    { label: labels.unaware, colour: 'unknown', shape: 'ring' },
    { label: labels.informed, colour: 'accent', shape: 'disc' },
    { label: labels.paused, colour: 'quiet', shape: 'bars' },
    { label: labels.down, colour: 'dead', shape: 'cross' },
  ];
}

/** Indices of `memberLooks`. `Running` and `Paused` are followed by one for each `ListedAs`. */
const Look = { Down: 0, Suspects: 1, Knows: 2, Running: 3, Paused: 6 } as const;

function memberLooks(labels: Labels): NodeLook[] {
  return [
    { label: labels.down, colour: 'dead', shape: 'cross' },
    { label: labels.suspects, colour: 'suspect', shape: 'half' },
    { label: labels.knows, colour: 'accent', shape: 'disc' },
    { label: labels.calm, colour: 'alive', shape: 'ring' },
    { label: labels.suspected, colour: 'suspect', shape: 'triangle' },
    { label: labels.dead, colour: 'dead', shape: 'square' },
    ...['quiet', 'suspect', 'dead'].map((colour): NodeLook => ({
      label: labels.paused,
      colour,
      shape: 'bars',
    })),
  ];
}

/** Looks of all states that `statesOf` returns. */
export function looksOf(question: Question, wording: Wording): readonly NodeLook[] {
  return (question === 'news' ? newsLooks : memberLooks)(labelsOf(wording));
}

/** Looks that a legend explains. */
export function legendOf(question: Question, wording: Wording): readonly NodeLook[] {
  return looksOf(question, wording).slice(0, Look.Paused + 1);
}

/** Counts the nodes to which each label of the legend applies; 0 if none has its look. */
export function legendCounts(frame: Frame): readonly number[] {
  const counts = Array.from({ length: Look.Paused + 1 }, () => 0);
  const states = statesOf(frame);
  for (const look of states) counts[Math.min(look, Look.Paused)]!++;
  if (frame.question === 'news') return counts;
  // A node that others accuse shows only that, but more labels apply to it.
  for (const [node, look] of states.entries()) {
    if (look <= Look.Running || look >= Look.Paused) continue;
    const [, suspects, dead, ofCrashed] = valuesOf(frame.values, node);
    const hidden: number[] = [[Look.Running, Look.Suspects, Look.Knows][ofCrashed]!];
    if (suspects > 0 && dead > 0) hidden.push(Look.Running + ListedAs.Suspect);
    for (const other of hidden) if (counts[other]! > 0) counts[other]!++;
  }
  return counts;
}

/** Returns the index of each node's look in a frame. `isPlain` hides all suspicions. */
export function statesOf({ question, values }: Frame, isPlain = false): Uint8Array {
  if (question === 'news') return new Uint8Array(values);
  return Uint8Array.from({ length: values.length / 4 }, (_, node) => {
    const [state, suspects, dead, ofCrashed] = valuesOf(values, node);
    const listedAs = dead > 0 ? ListedAs.Dead : suspects > 0 ? ListedAs.Suspect : ListedAs.Alive;
    if (state === NodeState.Down) return Look.Down;
    if (isPlain) return Look.Running;
    if (state === NodeState.Paused) return Look.Paused + listedAs;
    if (listedAs !== ListedAs.Alive || ofCrashed === ListedAs.Alive) return Look.Running + listedAs;
    return ofCrashed === ListedAs.Dead ? Look.Knows : Look.Suspects;
  });
}

/** Says the state of a node in words. */
export function describeNode(
  { question, values }: Frame,
  node: number,
  wording: Wording,
  isCutOff = false,
): string {
  const labels = labelsOf(wording);
  const [state, suspects, dead, ofCrashed] =
    question === 'news' ? [values[node]!, 0, 0, 0] : valuesOf(values, node);
  const parts = [stateLabel(labels, question, state)];
  if (ofCrashed === ListedAs.Suspect) parts.push(labels.suspects);
  if (ofCrashed === ListedAs.Dead) parts.push(labels.knows);
  if (isCutOff) parts.push(labels.cutOff);
  if (suspects > 0) parts.push(labels.suspectedBy(suspects));
  if (dead > 0) parts.push(labels.deadBy(dead));
  return wording.language === 'zh'
    ? `n${node}：${parts.join('，')}`
    : `n${node}: ${parts.join(', ')}`;
}

/** State, how many suspect it and list it as dead, and how it lists the crashed node. */
function valuesOf(values: Uint16Array, node: number): readonly [number, number, number, number] {
  const nodes = values.length / 4;
  return [
    values[node]!,
    values[nodes + node]!,
    values[2 * nodes + node]!,
    values[3 * nodes + node]!,
  ];
}

function stateLabel(labels: Labels, question: Question, state: number): string {
  if (state === NodeState.Paused) return labels.paused;
  if (state === NodeState.Down) return labels.down;
  if (question === 'members') return labels.running;
  return state === NodeState.Informed ? labels.informed : labels.unaware;
}
