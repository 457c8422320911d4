/** Tells a failed run in a few sentences: the faults, the decisive changes, and the end. */
import { secondsOf } from './own-file.ts';
import type { OwnRecording } from './own-recording.ts';
import { STORY_TEXTS, type StoryTexts } from './story-texts.ts';
import { Views, type Entry, type Flaw, type RowChange } from './views.ts';

export interface Sentence {
  readonly atMs: number;
  readonly text: string;
  /** The node whose table shows it. */
  readonly node?: string | undefined;
}

export function storyOf(run: OwnRecording, language: keyof typeof STORY_TEXTS): Sentence[] {
  const texts = STORY_TEXTS[language];
  const { endMs, error, faults, flaw } = run;
  const told = [
    ...faults.map((fault) => ({ atMs: fault.atMs, text: texts.fault(fault) })),
    ...(flaw ? decisiveChanges(run, flaw) : []).map((entry) => ({
      atMs: entry.atMs,
      node: entry.node,
      text: texts.change(entry),
    })),
  ];
  const ending = flaw
    ? [...aftermath(run, flaw, texts), texts.end(secondsOf(endMs), texts.flaws[flaw.type](flaw))]
    : [];
  return [
    ...told
      .toSorted((a, b) => secondsOf(a.atMs) - secondsOf(b.atMs))
      .map((one) => ({ ...one, text: texts.at(secondsOf(one.atMs), one.text) })),
    ...(error === undefined ? ending : [error]).map((text) => ({
      atMs: endMs,
      text,
      node: flaw?.node,
    })),
  ];
}

/** The first return of a stopped member, or else the last change of each wrong row. */
function decisiveChanges(run: OwnRecording, flaw: Flaw): Entry<RowChange>[] {
  const rows = rowChanges(run, flaw);
  if (flaw.type === 'ghost') return returnsOf(run, flaw)[0] ?? [];
  const nodes = flaw.type === 'different' ? [flaw.node, flaw.other] : [flaw.node];
  return nodes
    .flatMap((name) => rows.findLast(({ node }) => node === name) ?? [])
    .filter(
      ({ from, type, value }) => type === 'members' || from !== undefined || value === undefined,
    );
}

function rowChanges({ entries }: OwnRecording, { key, type }: Flaw): Entry<RowChange>[] {
  const table = type === 'ghost' || type === 'missing' ? 'members' : 'values';
  return entries.filter((one): one is Entry<RowChange> => one.type === table && one.key === key);
}

/** Each time that a node gave up the stopped member, with the change that brought it back. */
function returnsOf(run: OwnRecording, flaw: Flaw): Entry<RowChange>[][] {
  const end = run.entries.findLast(({ node, type }) => type === 'ended' && node === flaw.key);
  const last = new Map<string, Entry<RowChange>>();
  return rowChanges(run, flaw).flatMap((change) => {
    const earlier = last.get(change.node);
    last.set(change.node, change);
    const isBack = change.value === 'alive' && change.atMs > (end?.atMs ?? 0);
    return isBack && earlier && earlier.value !== 'alive' ? [[earlier, change]] : [];
  });
}

/** Counts the doubts of running members in the later half of the calm, if the flaw is one. */
function falseAlarms(run: OwnRecording, flaw: Flaw): number {
  const calmMs = ((run.faults.at(-1)?.atMs ?? 0) + run.endMs) / 2;
  const views = new Views();
  const alarms = run.entries.filter((entry): entry is Entry<RowChange> => {
    views.apply(entry.node, entry);
    const isDoubt = entry.type === 'members' && entry.before === 'alive';
    return isDoubt && entry.atMs > calmMs && views.running.has(entry.key);
  });
  return alarms.some(({ key, node }) => key === flaw.key && node === flaw.node) ? alarms.length : 0;
}

/** Says if the wrong node has not heard the truth, or has not believed it. */
function aftermath(run: OwnRecording, flaw: Flaw, texts: StoryTexts): string[] {
  const { key, node, other, type } = flaw;
  if (type === 'ghost') return [texts.returns(key, returnsOf(run, flaw).length)];
  const alarms = type === 'missing' ? falseAlarms(run, flaw) : 0;
  if (alarms > 0) return [texts.falseAlarms(alarms)];
  if (other === undefined || run.fullMs !== undefined) return [];
  const sinceMs = Math.max(
    0,
    ...[...run.faults, ...decisiveChanges(run, flaw)].map(({ atMs }) => atMs),
  );
  const between = run.packets.filter(({ from, to }) => from === other && to === node);
  const count = between.filter(
    ({ latencyMs, sentMs }) => sentMs > sinceMs - 1 && latencyMs >= 0,
  ).length;
  const last = between.at(-1);
  const wasLost = count === 0 && last !== undefined && last.latencyMs < 0;
  return [
    wasLost ? texts.lost(other, node, secondsOf(last.sentMs)) : texts.messages(other, node, count),
  ];
}
