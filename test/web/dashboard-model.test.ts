/** Calculations of the dashboard, without a browser. */
import { describe, expect, test } from 'vitest';
import type { HistoryEntry, ListedMember, Trace, TraceNode } from '../../src/entries/client.ts';
import { applyEvents, membersByName } from '../../web/dashboard/agent/member-changes.ts';
import { ratesOf, type Sample } from '../../web/dashboard/agent/rates.ts';
import { accuserSpans, statusSpans } from '../../web/dashboard/member/status-spans.ts';
import { groupMembers } from '../../web/dashboard/overview/member-groups.ts';
import { layoutPicture } from '../../web/dashboard/overview/picture-layout.ts';
import { selectMembers, type Selection } from '../../web/dashboard/overview/select-members.ts';
import { flattenTrace, reachOf } from '../../web/dashboard/traces/flatten-trace.ts';
import { parseTagLines, tagLine, wrongTagLine } from '../../web/dashboard/settings/parse-tags.ts';

const member = (name: string, fields: Partial<ListedMember> = {}): ListedMember => ({
  name,
  address: '10.0.0.1:7946',
  nodeId: '1',
  status: 'alive',
  tags: {},
  quality: 'sound',
  streams: 'yes',
  start: 1,
  counter: 1,
  rttMs: 2,
  since: 5,
  ...fields,
});

test('an event changes its member, and keeps what it does not report', () => {
  const members = membersByName([member('n10'), member('n2')]);
  const { rttMs: _rtt, since: _since, ...dead } = member('n2', { status: 'dead' });
  const { rttMs: _, since: __, ...joined } = member('n3');
  const after = applyEvents(members, [
    { id: 1, at: 100, event: { type: 'member-left', member: dead } },
    { id: 2, at: 200, event: { type: 'member-joined', member: joined } },
  ]);
  expect([...after.keys()]).toEqual(['n2', 'n3', 'n10']);
  expect(after.get('n2')).toEqual(member('n2', { status: 'dead', since: 100 }));
  expect(after.get('n3')).toEqual(member('n3', { rttMs: null, since: 200 }));
  expect(members.get('n2')!.status).toBe('alive');
});

test('members are found by words, tags and status, and sorted', () => {
  const members = membersByName([
    member('web-1', { tags: { zone: 'eu' }, rttMs: null }),
    member('web-2', { tags: { zone: 'us' }, status: 'dead' }),
    member('db-1', { tags: { zone: 'eu' }, rttMs: 9 }),
  ]);
  const all: Selection = {
    search: '',
    tags: {},
    statuses: new Set(),
    sort: 'name',
    isDescending: false,
  };
  const names = (change: Partial<Selection>) =>
    selectMembers(members, { ...all, ...change }).map(({ name }) => name);
  expect(names({})).toEqual(['db-1', 'web-1', 'web-2']);
  expect(names({ isDescending: true })).toEqual(['web-2', 'web-1', 'db-1']);
  expect(names({ sort: 'status' })).toEqual(['web-2', 'db-1', 'web-1']);
  expect(names({ sort: 'rtt' })).toEqual(['web-2', 'db-1', 'web-1']);
  expect(names({ search: 'WEB zone=eu' })).toEqual(['web-1']);
  expect(names({ statuses: new Set(['dead'] as const) })).toEqual(['web-2']);
});

describe('periods of a member', () => {
  const by = (...names: string[]) => names.map((by) => ({ by, met: 'silence' as const }));
  const history = [
    { at: 10, type: 'joined' },
    { at: 20, type: 'suspected', accusers: by('a') },
    { at: 25, type: 'suspected', accusers: by('a', 'b') },
    { at: 30, type: 'refuted' },
    { at: 40, type: 'updated' },
    { at: 50, type: 'suspected', accusers: by('b') },
    { at: 60, type: 'failed', accusers: by('b') },
  ] as unknown as HistoryEntry[];

  test('follow each other without a gap', () => {
    expect(statusSpans(history, 70)).toEqual([
      { status: 'alive', from: 10, to: 20 },
      { status: 'suspect', from: 20, to: 30 },
      { status: 'alive', from: 30, to: 50 },
      { status: 'suspect', from: 50, to: 60 },
      { status: 'dead', from: 60, to: 70 },
    ]);
  });

  test('show when each accuser could not reach it', () => {
    expect(accuserSpans(history, 70)).toEqual([
      { accuser: 'a', spans: [{ status: 'suspect', from: 20, to: 30 }] },
      {
        accuser: 'b',
        spans: [
          { status: 'suspect', from: 25, to: 30 },
          { status: 'suspect', from: 50, to: 60 },
        ],
      },
    ]);
  });
});

test('rates skip the restart of an agent', () => {
  const samples = [
    { at: 0, nodeId: 'a', probes: 100 },
    { at: 2000, nodeId: 'a', probes: 300 },
    { at: 4000, nodeId: 'b', probes: 10 },
    { at: 5000, nodeId: 'b', probes: 20 },
  ] as Sample[];
  expect(ratesOf(samples, ['probes'])).toEqual([
    [2, 5],
    [100, 10],
  ]);
});

test.for([1, 5, 50])('%i members form a ring with an empty centre', (length) => {
  const members = Array.from({ length }, (_, i) => member(`n${i}`));
  const { links, places, spacing } = layoutPicture(members, 100);
  const distances = places.map(({ x, y }) => Math.hypot(x, y));
  expect(Math.min(...distances)).toBeGreaterThan(66);
  expect(Math.max(...distances)).toBeCloseTo(100);
  const last = places.at(-1)!;
  const gaps = places.slice(0, -1).map(({ x, y }) => Math.hypot(x - last.x, y - last.y));
  expect(Math.min(...gaps)).toBeGreaterThan(0.9 * spacing);
  // No member looks like a hub.
  const ends = links.flat();
  for (const end of ends) expect(ends.filter((other) => other === end).length).toBeLessThan(10);
});

test('with hundreds of values, the affected ones keep their own group', () => {
  const members = Array.from({ length: 600 }, (_, i) =>
    member(`n${i}`, { tags: { rack: `r${i % 300}` } }),
  );
  const groups = groupMembers(members, 'rack', ({ name }) => (name === 'n299' ? 'dead' : 'alive'));
  expect(groups).toHaveLength(12);
  expect(groups.at(-2)).toMatchObject({
    values: ['r299'],
    runs: [{ look: 'dead' }, { look: 'alive' }],
  });
  expect(groups.at(-1)!.size).toBe(578);
});

test('a missing tag is neither an empty nor an inherited value', () => {
  const members = [member('a'), member('b', { tags: { constructor: '' } })];
  const groups = groupMembers(members, 'constructor', () => 'alive');
  expect(groups.map(({ values }) => values)).toEqual([[''], [undefined]]);
});

test('live members are linked to each other, and dead ones to nobody', () => {
  const members = [member('a'), member('b', { status: 'dead' }), member('c'), member('d')];
  const { links } = layoutPicture(members, 100);
  expect(links.map(([a, b]) => a.member.name + b.member.name)).toEqual(['ac', 'ad', 'cd']);
});

test('a trace counts neither the publisher nor members that joined later', () => {
  const node = (path: TraceNode['path'], atMs: number, children: TraceNode[] = []): TraceNode => {
    return { member: String(atMs), path, heldMs: 0, atMs, children };
  };
  const replayed = node('replay', 90_000);
  const root = node(undefined, 0, [node('eager', 5, [node('fetch', 9), replayed])]);
  const rows = flattenTrace({ roots: [root] } as unknown as Trace);
  expect(reachOf(rows)).toEqual({ members: 2, late: 1, lastMs: 9 });
});

test('an edit of tags keeps the untouched ones as they are', () => {
  const tags = { note: 'a\nrole=admin', turned: '\u202Eabc', padded: ' x ' };
  const shown = Object.entries(tags);
  const lines = shown.map(tagLine);
  expect(lines.join('')).toMatch(/^[ -~]+$/);
  expect(parseTagLines([...lines, 'zone=eu'].join('\n'), shown)).toEqual({ ...tags, zone: 'eu' });
});

test('tags are read from lines', () => {
  const tags = { zone: 'eu', query: 'a=b', list: 'x, y=1', empty: '' };
  expect(parseTagLines('zone=eu\n\n query = a=b \nlist=x, y=1\nempty=')).toEqual(tags);
  expect(wrongTagLine('zone=eu\n')).toBeUndefined();
  expect(wrongTagLine('zone=eu\nnonsense')).toBe('nonsense');
  expect(wrongTagLine('=x')).toBe('=x');
});
