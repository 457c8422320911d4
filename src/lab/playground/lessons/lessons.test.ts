import { expect, test } from 'vitest';
import { openingMs } from '../chosen-clicks.ts';
import { PlaygroundRun } from '../run.ts';
import { lessonAnswer } from './answers.ts';
import { EXPERIMENTS } from './experiments.ts';
import { lessonLink, parseLessonLink } from './lesson-link.ts';
import { lessonRun } from './lessons.ts';

const choiceOf = (link: string) => parseLessonLink(`#v1&lesson=${link}`);

function played(link: string, untilMs: number) {
  const { clicks, settings } = lessonRun(choiceOf(link))!;
  const run = new PlaygroundRun(settings, clicks);
  const { events, tables } = run.record();
  run.advanceTo(untilMs);
  return { run, tables, events: events!.until(untilMs) };
}

test.for([
  ['discovery', 5000, /^8(,8){7}$/],
  ['rumors&step=repair', 14_000, /^2,2,2,2,0$/],
  ['rumors&step=repair', 30_000, /^2,2,2,2,2$/],
  ['partition', 14_000, /^C,C,C,B,B,B$/],
  ['partition', 30_000, /^C,C,C,C,C,C$/],
  ['partition&step=quorum', 58_000, /^2,2(,\d\d){3}$/],
  ['redis&step=slot', 2900, /^(n2 · \d,?){6}$/],
  ['redis&step=slot', 4000, /^(n0 · \d,?){6}$/],
  ['redis', 15_000, /^✕(,n3 · \d){5}$/],
  ['cost&step=interval&value=8', 60_000, /^(\d\d\.\d,?){8}$/],
  ['sums&step=service', 3900, /^✓(,✓){5}$/],
  ['sums&step=service', 9000, /^✕(,✕){5}$/],
] as const)('the run of %s shows at %i ms what its text says', ([link, atMs, readings]) => {
  expect(played(link, atMs).run.readingsAt(atMs)!.join()).toMatch(readings);
});

test('the count of an agent is that of its table at each moment', () => {
  const { run, tables } = played('discovery', 3000);
  for (let ms = 0; ms < 3000; ms += 5)
    expect(run.readingsAt(ms)![0]).toBe(String(tables!.at(ms, 0).length));
});

test.for(['step=slot', 'step=slot&value=12', 'value=15'])('Redis is up when %s opens', (link) => {
  const { run } = played(`redis&${link}`, 6000);
  expect(run.readingsAt(openingMs(run.settings, run.clicks))).not.toContain('?');
});

test('the log of Redis ends with the election', () => {
  const types = played('redis', 15_000).events.map(({ type }) => type);
  expect(types.slice(-4)).toEqual(['vote-request', 'vote', 'vote', 'promoted']);
});

test.for(['value=10', 'value=30&seed=2', 'value=60&seed=3'])(
  'with %s, all have C when the answer says so',
  (choice) => {
    const link = `partition&${choice}`;
    const atMs = 1000 * Number(/C at (\S+) s/.exec(lessonAnswer(choiceOf(link)).en)![1]);
    const { run } = played(link, Math.ceil(atMs) + 100);
    expect(run.readingsAt(atMs - 10)).toContain('B');
    expect(run.readingsAt(atMs + 10)!.join('')).toBe('CCCCCC');
  },
);

test('the short pause is suspected and refuted', () => {
  const { events } = played('failures&step=refutation', 20_000);
  expect([...new Set(events.map(({ type }) => type))]).toEqual(['suspect', 'alive']);
});

test('helpers bridge the broken link, and the measured run is the shown one', () => {
  const link = 'failures&step=link';
  const [helped] = EXPERIMENTS.link(choiceOf(link)).measure();
  const [alone] = EXPERIMENTS.link(choiceOf(`${link}&value=0`)).measure();
  expect(helped!.messages['ping-request']!.count).toBeGreaterThan(0);
  expect(helped!.measures['falseSuspicions']).toBeLessThan(alone!.measures['falseSuspicions']!);
  expect(played(link, 60_000).run.traceHash).toBe(helped!.traceHash);
});

test('a choice survives the address bar', () => {
  const choice = { lesson: 'cost', step: 'zones', value: 'on', seed: 9 } as const;
  expect(parseLessonLink(lessonLink(choice))).toEqual(choice);
});

test.for(['', 'constructor', 'cost&step=slot', 'cost&value=1e9', 'cost&seed=1.5', 'cost&nodes=5'])(
  'lesson=%s is refused',
  (link) => expect(() => choiceOf(link)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' })),
);
