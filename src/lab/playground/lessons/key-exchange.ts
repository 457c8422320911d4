/** One exchange between two replicas, each of which has newer keys (Demers et al. 1987). */
import { Xoshiro128 } from '../../../core/index.ts';
import { randomSample } from '../../../systems/random-sample.ts';
import type { LessonChoice } from './lessons.ts';

export interface KeyEntry {
  readonly key: string;
  readonly value: number;
  readonly version: number;
}

/** The entries of n0 and of n1, with the keys in the same order. */
type Replicas = readonly [readonly KeyEntry[], readonly KeyEntry[]];

export interface KeyMessage {
  readonly from: 0 | 1;
  readonly digest?: readonly Omit<KeyEntry, 'value'>[];
  readonly entries?: readonly KeyEntry[];
  readonly wanted?: readonly string[];
}

export interface KeyExchange {
  readonly messages: readonly KeyMessage[];
  /** The replicas at the start, and after each message. */
  readonly states: readonly Replicas[];
}

/** Versions by which n0 is ahead: each side leads in two keys, and one key is equal. */
const LEADS = [2, 1, -1, -2];
const KEYS = ['a', 'b', 'c', 'd', 'e'];

export function keyExchange({ seed, value: mode }: LessonChoice): KeyExchange {
  const states = [drawReplicas(seed)];
  const messages = messagesOf(states[0]!, mode);
  for (const { entries = [], from } of messages) {
    const [n0, n1] = states.at(-1)!;
    const merged = (own: KeyEntry): KeyEntry =>
      entries.find(({ key, version }) => key === own.key && version > own.version) ?? own;
    states.push(from === 0 ? [n0, n1.map(merged)] : [n0.map(merged), n1]);
  }
  return { messages, states };
}

/** Returns the entries that are newer at one node than at the other. */
export function newerAt(replicas: Replicas, node: number): readonly KeyEntry[] {
  return replicas[node]!.filter(({ version }, i) => version > replicas[1 - node]![i]!.version);
}

function messagesOf(replicas: Replicas, mode: string): readonly KeyMessage[] {
  if (mode === 'push') return [{ from: 0, entries: replicas[0] }];
  const request = { from: 0, digest: replicas[0] } as const;
  const reply = { from: 1, entries: newerAt(replicas, 1) } as const;
  if (mode === 'pull') return [request, reply];
  const entries = newerAt(replicas, 0);
  return [request, { ...reply, wanted: entries.map(({ key }) => key) }, { from: 0, entries }];
}

function drawReplicas(seed: number): Replicas {
  const random = new Xoshiro128(seed, 'keys');
  const differing = randomSample(KEYS, LEADS.length, random);
  const pairs = KEYS.map((key) => {
    const lead = LEADS[differing.indexOf(key)] ?? 0;
    const old = { key, value: 10 + random.below(40), version: 1 + random.below(5) };
    const newer = { ...old, value: 50 + random.below(50), version: old.version + Math.abs(lead) };
    return [lead > 0 ? newer : old, lead < 0 ? newer : old] as const;
  });
  return [pairs.map(([entry]) => entry), pairs.map(([, entry]) => entry)];
}
