/** How nodes look: what a node does, what it knows, and what the others believe of it. */
import { Look, valuesOf } from '../../src/lab/playground/frame-looks.ts';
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
    { label: labels.unaware, colour: 'quiet', shape: 'ring' },
    { label: labels.informed, colour: 'accent', shape: 'disc' },
    { label: labels.paused, colour: 'quiet', shape: 'bars' },
    { label: labels.down, colour: 'dead', shape: 'cross' },
  ];
}

/** In the order of `Look`. */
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

function stateLabel(labels: Labels, question: Question, state: number): string {
  if (state === NodeState.Paused) return labels.paused;
  if (state === NodeState.Down) return labels.down;
  if (question === 'members') return labels.running;
  return state === NodeState.Informed ? labels.informed : labels.unaware;
}
