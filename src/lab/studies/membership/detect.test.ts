/** Computes each measure of `detect` a second way, from a log of all events and messages. */
import { expect, test } from 'vitest';
import type { HearsaySimulation } from '../../designs/hearsay/hearsay-simulation.ts';
import { detect, type DetectOptions } from './detect.ts';
import type { DesignEvent } from '../../designs/status-change.ts';
import { openTrial, type Trial } from '../../designs/trial.ts';

type Logged = NonNullable<DesignEvent['member']> & { type: string; viewer: string; atMs: number };

function recordedRun(options: DetectOptions) {
  const log = {
    events: [] as Logged[],
    sends: [] as { bytes: number; atMs: number }[],
    crashes: new Map<string, number>(),
  };
  let trial!: Trial;
  const result = detect({
    ...options,
    open(given) {
      trial = openTrial(given);
      const { simulation } = trial as Trial & { simulation: HearsaySimulation };
      simulation.on(({ name: viewer }, event: DesignEvent) => {
        if (event.member && !event.again)
          log.events.push({ ...event.member, type: event.type, viewer, atMs: trial.elapsedMs });
      });
      simulation.observeMessages({
        handleSend: (_: unknown, bytes: number) => log.sends.push({ bytes, atMs: trial.elapsedMs }),
        handleReceipt() {},
      });
      const apply = trial.apply.bind(trial);
      trial.apply = (fault) => {
        if (fault.type === 'crash' || fault.type === 'power-off')
          log.crashes.set(fault.node, trial.elapsedMs);
        apply(fault);
      };
      return trial;
    },
  });
  const names = Array.from({ length: options.nodes }, (_, node): string => trial.nameOf(node));
  return { ...log, names, endMs: trial.elapsedMs, result };
}

type Run = ReturnType<typeof recordedRun>;

const STATUS_EVENT = /-(joined|rejoined|refuted|suspected|failed|left)$/;

/** The longest over all crashes, or null if one is missing. */
function slowest({ crashes, events }: Run, timeOf: (about: Logged[], atMs: number) => number) {
  const delays = Array.from(crashes, ([victim, atMs]) => {
    const about = events.filter(({ name, type }) => name === victim && STATUS_EVENT.test(type));
    return timeOf(about, atMs) - atMs;
  });
  const most = Math.max(...delays);
  return Number.isFinite(most) ? expect.closeTo(most, 2) : null;
}

function falseAlarms({ crashes, events }: Run, type: string) {
  const idOf = (event: Logged) => `${event.name} ${event.start} ${event.counter}`;
  const isUp = (name: string, atMs: number) => atMs < (crashes.get(name) ?? Infinity);
  const wrong = events.filter((event) => event.type === type && isUp(event.name, event.atMs));
  return { count: new Set(wrong.map(idOf)).size, views: wrong.length };
}

function expectedResult(run: Run) {
  const { crashes, endMs, names } = run;
  const survivors = names.filter((name) => !crashes.has(name));
  const first = (type: string) =>
    slowest(run, (about, fromMs) => {
      return about.find((one) => one.type === type && one.atMs >= fromMs)?.atMs ?? Infinity;
    });
  const allDeadMs = slowest(run, (about, fromMs) => {
    const lasts = survivors.map((name) => about.findLast(({ viewer }) => viewer === name));
    return Math.max(
      fromMs,
      ...lasts.map((last) => (last?.type === 'member-failed' ? last.atMs : Infinity)),
    );
  });
  const [suspicions, deaths] = ['suspected', 'failed'].map((verdict) =>
    falseAlarms(run, `member-${verdict}`),
  );
  const hours = names.reduce((sum, name) => sum + (crashes.get(name) ?? endMs), 0) / 3_600_000;
  return {
    firstSuspectedMs: first('member-suspected'),
    firstDeadMs: first('member-failed'),
    allDeadMs,
    falseSuspicions: suspicions!.count,
    falseSuspicionViews: suspicions!.views,
    falseDeaths: deaths!.count,
    falseDeathViews: deaths!.views,
    falseSuspicionsPerNodeHour: expect.closeTo(suspicions!.count / hours, 3),
    falseDeathsPerNodeHour: expect.closeTo(deaths!.count / hours, 3),
    observedMs: expect.closeTo(endMs, 2),
    finished: crashes.size === 0 || allDeadMs !== null,
  };
}

const BASE = { design: 'heartbeat', nodes: 8, crash: 1, loss: 0, seed: 1 } as const;
const HASTY = { mode: 'push', fanout: 1, failureTimeoutMs: 1500, cleanupTimeoutMs: 3000 };

test.for<[string, Partial<DetectOptions>, object]>([
  ['a quiet run', {}, { finished: true, falseSuspicions: 0 }],
  ['three crashes', { design: 'hearsay', crash: 3, powerOff: true }, { finished: true }],
  ['the Serf model', { design: 'serf', loss: 0.1 }, { finished: true }],
  ['no crash', { crash: 0, untilMs: 5000 }, { finished: true, observedMs: 35_000 }],
  ['a run that never finishes', { untilMs: 7000 }, { finished: false, allDeadMs: null }],
  [
    'false positives',
    { loss: 0.3, tuning: { heartbeat: HASTY } as DetectOptions['tuning'] & {} },
    { falseDeaths: expect.toSatisfy((count: number) => count > 10) },
  ],
])('the measures of %s match the raw events', ([, options, premise]) => {
  const run = recordedRun({ ...BASE, ...options });
  expect(run.result).toMatchObject(premise);
  expect(run.result).toMatchObject(expectedResult(run));
  // The counters also include the few handshakes, which aren't messages of the protocol.
  const early = run.sends.filter(({ atMs }) => atMs <= 30_000);
  const bytes = early.reduce((sum, send) => sum + send.bytes, 0);
  const { bytesPerNodePerSecond, messagesPerNodePerSecond, nodes } = run.result;
  expect((messagesPerNodePerSecond * nodes * 30) / early.length).toBeCloseTo(1, 1);
  expect((bytesPerNodePerSecond * nodes * 30) / bytes).toBeCloseTo(1, 1);
});

test('the time limit counts from the last crash', () => {
  const { crashes, endMs } = recordedRun({ ...BASE, crash: 3, untilMs: 2000 });
  expect(endMs - Math.max(...crashes.values())).toBeCloseTo(2000);
});
