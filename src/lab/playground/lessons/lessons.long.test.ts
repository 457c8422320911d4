import { expect, test } from 'vitest';
import { openingMs } from '../chosen-clicks.ts';
import type { Field } from '../packet-words.ts';
import { rivalSettings } from '../rival.ts';
import { PlaygroundRun } from '../run.ts';
import { lessonAnswer } from './answers.ts';
import { EXPERIMENTS } from './experiments.ts';
import { parseLessonLink } from './lesson-link.ts';
import { keyExchange, newerAt } from './key-exchange.ts';
import { COURSE, lessonRun } from './lessons.ts';
import { lessonMoments } from './stories.ts';

const choiceOf = (link: string) => parseLessonLink(`#v1&lesson=${link}`);

function played(link: string, untilMs: number) {
  const { clicks, settings } = lessonRun(choiceOf(link))!;
  const run = new PlaygroundRun(settings, clicks);
  const { events, packets, readings, tables } = run.record();
  run.advanceTo(untilMs);
  const column = (field: Field, atMs = untilMs) => readings!.at(atMs).map((row) => row[field]);
  return { run, packets, tables, column, events: events?.until(untilMs) ?? [] };
}

test.for([
  ['discovery', 0, 'members', /^3(,3){9}$/],
  ['discovery', 4000, 'members', /^10(,10){9}$/],
  ['replicas&write=a=<b>', 1, 'value', /^<b>(,17){5}$/],
  ['replicas&write=a=<b>', 9000, 'value', /^<b>(,<b>){5}$/],
  ['rumors&step=repair', 18_000, 'keys', /^(202,){4}200$/],
  ['partition', 39_000, 'merged', /^C,C,B,B,B$/],
  ['partition', 39_000, 'decided', /^–,waits,–,–,granted$/],
  ['redis&step=slot', 2900, 'slotOwner', /^n2(,n2){5}$/],
  ['redis&step=slot', 4000, 'slotOwner', /^n0(,n0){5}$/],
  ['redis', 15_000, 'slotOwner', /^(,n3){5}$/],
  ['cost&step=interval&value=8', 60_000, 'interval', /^(\d\d\.\d,?){8}$/],
  ['sums&step=service', 3900, 'health', /^(passes,?){6}$/],
  ['sums&step=service', 9000, 'health', /^(fails,?){6}$/],
] as const)('the run of %s has at %i ms the %s of its text', ([link, atMs, field, readings]) => {
  expect(played(link, atMs).column(field).join()).toMatch(readings);
});

test('the count of a node is that of its table at each moment', () => {
  const { column, tables } = played('discovery', 3000);
  for (let ms = 0; ms < 3000; ms += 5)
    expect(column('members', ms)[0]).toBe(tables!.at(ms, 0).length);
});

test.for(['step=slot', 'step=slot&value=12', 'value=15'])('Redis is up when %s opens', (link) => {
  const { column, run } = played(`redis&${link}`, 6000);
  expect(column('slotOwner', openingMs(run.settings, run.clicks))).not.toContain('–');
});

test('the log of Redis ends with the election and the new owner', () => {
  const types = played('redis', 15_000).events.map(({ type }) => type);
  expect(types.join()).toMatch(/vote-request,vote,vote,promoted(,slotOwner){5}$/);
});

test.for([
  ['replicas&value=pull', /agree after (\S+)/, 'version', 1],
  ['rumors&step=repair', /keys at (\S+)/, 'keys', 200],
  ['partition&seed=2', /C at (\S+)/, 'merged', 'B'],
  ['partition&seed=3', /lock until (\S+)/, 'decided', 'waits'],
] as const)('the run of %s changes when the answer says so', ([link, time, field, old]) => {
  const atMs = 1000 * Number(time.exec(lessonAnswer(choiceOf(link)).en)![1]);
  const { column } = played(link, Math.ceil(atMs) + 100);
  expect(column(field, atMs - 10)).toContain(old);
  expect(column(field, atMs + 10)).not.toContain(old);
});

test.for([1, 4, 5])('a comparison brings the missed keys, not the channel: seed %i', (seed) => {
  const { events, packets } = played(`rumors&step=repair&seed=${seed}`, 30_000);
  const arriving = packets!.at(events.at(-1)!.atMs - 2).filter(({ to }) => to === 4);
  expect(arriving.map(({ kind }) => kind)).toContain('data-page');
});

test('the service fails in the log only with the check at about 6 s', () => {
  const { events } = played('sums&step=service', 9000);
  const failures = events.filter(({ about }) => about === 'fails');
  expect(failures.map(({ atMs }) => Math.round(atMs / 1000))).toEqual([6, 6, 6, 6, 6, 6]);
});

test('the rumor misses as many nodes as the answer says', () => {
  const missed = 200 - played('rumors', 60_000).run.knownAt(60_000);
  expect(lessonAnswer(choiceOf('rumors')).en).toContain(` ${missed} of 200`);
});

test('the short pause is suspected and refuted', () => {
  const { events } = played('failures&step=refutation', 20_000);
  expect([...new Set(events.map(({ type }) => type))]).toEqual(['suspect', 'alive']);
});

test('helpers bridge the broken link', () => {
  const link = 'failures&step=link';
  const [helped] = EXPERIMENTS.link(choiceOf(link));
  const [alone] = EXPERIMENTS.link(choiceOf(`${link}&value=0`));
  expect(helped!.messages['ping-request']!.count).toBeGreaterThan(0);
  expect(helped!.measures['falseSuspicions']).toBeLessThan(alone!.measures['falseSuspicions']!);
});

test.for(COURSE)('the run of $step stops three to five times', ({ lesson, step }) => {
  const moments = lessonMoments(choiceOf(`${lesson}&step=${step}`));
  expect([3, 4, 5]).toContain(moments.length);
  expect(JSON.stringify(moments)).not.toMatch(/undefined|NaN|null|Infinity/);
  for (const { zh } of moments) expect(zh).not.toMatch(/[a-z]{3}/);
});

test.for([
  ['failures&seed=2', 1, 5, 'suspect'],
  ['failures&value=8', 2, 5, 'dead'],
  ['failures&value=12', 3, 5, 'removed'],
  ['failures&step=timeout', 3, 5, 'dead'],
  ['redis&seed=3', 1, 0, 'suspect'],
] as const)('in %s, the ring runs out at moment %i', ([link, index, member, outcome]) => {
  const { atMs, node } = lessonMoments(choiceOf(link))[index]!;
  const { tables } = played(link, atMs + 1);
  const ring = (ms: number) => tables!.countdownsAt(ms, member).find((one) => one.node === node)!;
  const status = (ms: number) =>
    tables!.at(ms, node!).find(({ name }) => name === `n${member}`)?.status ?? 'removed';
  expect(ring(atMs - 600).left).toBeGreaterThan(0.01);
  // The story learns of a removal from a reading, up to 25 ms late.
  const beforeMs = atMs - (outcome === 'removed' ? 25 : 1);
  expect(ring(beforeMs)).toMatchObject({ outcome, left: expect.closeTo(0, 2) as number });
  expect(status(beforeMs)).not.toBe(outcome);
  expect(status(atMs)).toBe(outcome);
});

test('the default run of SWIM stops at a second hop of the suspicion', () => {
  const link = 'failures&step=timeout';
  const { atMs, node } = lessonMoments(choiceOf(link))[2]!;
  const { events } = played(link, atMs);
  const tellerOf = (name?: string) => events.find((entry) => entry.node === name)?.from;
  expect(events.at(-1)!.type).toBe('suspect');
  expect(tellerOf(tellerOf(`n${node}`))).toBeDefined();
});

test.for(['3', '1', '0'])(
  'the story with %s helpers shows the false suspicion, if any',
  (value) => {
    const choice = choiceOf(`failures&step=link&value=${value}`);
    const isTold = lessonMoments(choice).some(({ en }) => en.includes('which is healthy'));
    expect(isTold).toBe(!lessonAnswer(choice).en.includes('False suspicions: 0'));
  },
);

test("the rumor's story goes on until anti-entropy has reached every node", () => {
  const choice = choiceOf('rumors');
  const rival = new PlaygroundRun(rivalSettings(lessonRun(choice)!.settings, 'anti-entropy'));
  const { atMs } = lessonMoments(choice).at(-1)!;
  rival.advanceTo(atMs);
  expect(rival.knownAt(atMs)).toBe(200);
});

test('a rumor that misses nobody says so', () => {
  expect(lessonAnswer(choiceOf('rumors&value=3')).en).toContain(
    'This rumor reaches all 200 nodes.',
  );
});

test.for([
  ['seed=2', 'n3 suspects n5 too. Its timer expires first'],
  ['value=crash&seed=3', "n1's timer expires"],
  ['value=crash&seed=10', "n7's timer expires"],
])("with %s, SWIM's story ends with the timer that expires", ([link, text]) => {
  expect(lessonMoments(choiceOf(`failures&step=timeout&${link}`)).at(-1)!.en).toContain(text);
});

test.for([
  ['push', [0, 2]],
  ['pull', [2, 0]],
  ['push-pull', [0, 0]],
] as const)('after %s, the replicas still lead in %j keys', ([mode, leads]) => {
  const { states } = keyExchange(choiceOf(`replicas&step=keys&value=${mode}`));
  expect([0, 1].map((node) => newerAt(states.at(-1)!, node).length)).toEqual(leads);
});

test("the textbook's round among 8 nodes takes 1 + ln 8 seconds", () => {
  expect(lessonAnswer(choiceOf('cost&step=interval&value=8')).bars![0]![2]).toBe(3.1);
});
