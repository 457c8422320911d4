import { expect, test } from 'vitest';
import { PLAYGROUND_DESIGNS } from './designs.ts';
import { parseLink } from './link.ts';
import { packetLabel } from './packet-label.ts';
import { packetDesign, type Packet } from './packet-log.ts';
import { PRESETS } from './presets.ts';
import { record } from './recording.ts';
import { PlaygroundRun } from './run.ts';
import { scenarioOf } from './scenario.ts';

const END_MS = 40_000;
const EXAMPLES = {
  packets: '#v1&preset=textbook&nodes=8&loss=0.2&latency=200',
  heartbeats: '#v1&question=members&preset=textbook&nodes=5&fanout=1&latency=100&do=crash:4@5000',
  failure: '#v1&question=members&nodes=8&latency=100&do=power-off:7@5000',
  refutation: '#v1&question=members&nodes=6&latency=100&do=pause:5@5000,resume:5@8500',
  redis: '#v1&question=members&preset=redis-cluster&nodes=6&latency=100&do=crash:5@5000',
  cassandra: '#v1&question=members&preset=cassandra&nodes=5&latency=100',
};

function recorded(link: string) {
  const { clicks, settings } = parseLink(link);
  const run = new PlaygroundRun(settings, clicks);
  const recording = run.record();
  run.advanceTo(END_MS);
  const seen = new Map<number, Packet>();
  for (let ms = 0; ms <= END_MS; ms += 5)
    for (const packet of recording.packets?.at(ms) ?? []) seen.set(packet.id, packet);
  const wording = { design: packetDesign(settings), language: 'en' } as const;
  const labelled = [...seen.values()].map((packet) => ({
    ...packet,
    ...packetLabel(packet, wording),
  }));
  return { ...recording, run, seen: labelled };
}

test.each(Object.keys(PRESETS))('recording does not change a run of %s', (preset) => {
  const faults =
    'crash:1@900,pause:2@1000,restart:1@9000,resume:2@9500,partition:0-2@12000,heal@20000';
  const { run, tables, events, seen } = recorded(
    `#v1&question=members&preset=${preset}&nodes=6&do=${faults}`,
  );
  const plain = new PlaygroundRun(run.settings, run.clicks);
  plain.advanceTo(END_MS);
  expect(run.traceHash).toBe(plain.traceHash);
  expect(tables!.at(0, 3).map(({ status }) => status)).toEqual(Array(6).fill('alive'));
  const rows = seen.flatMap((packet) => [
    packet.fields,
    ...packet.rows,
    ...(packet.requests ?? []),
  ]);
  const names = new Set(rows.flatMap(({ name, target }) => name ?? target ?? []));
  expect(names).toEqual(new Set(['n0', 'n1', 'n2', 'n3', 'n4', 'n5']));
  expect(events!.until(800)).toEqual([]);
});

test('the packets are those that the simulator counts, and a node learns as one arrives', () => {
  const { events, packets, run, seen } = recorded(`${EXAMPLES.packets}&mode=pull`);
  expect(seen).toHaveLength(run.counters.packets);
  expect(seen.filter(({ isLost }) => isLost)).toHaveLength(run.counters.packetsLost);
  expect(packets!.quietUntil(0)).toBe(seen[0]!.sentMs);
  const told = events!.until(END_MS).slice(1);
  expect(told).toHaveLength(7);
  for (const { atMs, from, node } of told) {
    const packet = seen.find(({ endMs }) => Math.abs(endMs - atMs) < 0.001)!;
    expect([`n${packet.from}`, `n${packet.to}`, packet.label, packet.isLost]).toEqual([
      from,
      node,
      'reply x=42 v2',
      false,
    ]);
  }
});

test.each([
  [EXAMPLES.failure, /^gossip: n7 suspect$/],
  [`${EXAMPLES.failure}&preset=consul`, /^gossip: n7 dead$/],
  [EXAMPLES.refutation, /: n5 alive$/],
  [EXAMPLES.redis, /^FAIL: n5$/],
  [EXAMPLES.redis, /^PONG: n5 PFAIL$/],
  [EXAMPLES.cassandra, /^ACK2$/],
  [`${EXAMPLES.heartbeats}&mode=pull`, /^pull$/],
])('%s has a packet %s', (link, label) => {
  expect(recorded(link).seen.map((packet) => packet.label)).toContainEqual(
    expect.stringMatching(label),
  );
});

test('a pull has the version of its sender, and only an answer to one is a reply', () => {
  const { run, seen } = recorded('#v1&preset=textbook&nodes=8&latency=200&mode=pull');
  const states = new Uint16Array(8);
  for (const { from, requests, sentMs } of seen.filter(({ kind }) => kind === 'pull')) {
    run.frameAt(sentMs, states);
    expect(requests).toEqual([{ key: 'x', held: states[from]! + 1 }]);
  }
  const kinds = ['push', 'pull', 'push-pull'].map((mode) => {
    const packets = recorded(`#v1&preset=textbook&nodes=12&latency=200&mode=${mode}`).seen;
    return [...new Set(packets.map(({ kind }) => kind))].toSorted().join();
  });
  expect(kinds).toEqual(['push', 'pull,reply', 'pull,push,reply']);
});

test('a heartbeat packet has the table that its sender had', () => {
  const { seen, tables } = recorded(
    '#v1&question=members&preset=textbook&nodes=5&fanout=1&latency=100',
  );
  expect(seen.length).toBeGreaterThan(20);
  for (const { from, rows, sentMs } of seen.slice(0, 20)) {
    const table = tables!
      .at(sentMs + 1, from)
      .map(({ counter, name, status }) => ({ name, status, heartbeat: counter }));
    expect(new Set(rows)).toEqual(new Set(table));
  }
});

test('packets of hearsay have the keys and locks of its nodes', () => {
  const { settings } = parseLink('#v1&question=members&nodes=3&latency=50&loss=0');
  const run = PLAYGROUND_DESIGNS['hearsay']!.open(scenarioOf(settings));
  const { packets } = record(run.observed, settings);
  for (const node of ['n0', 'n1', 'n2']) {
    run.add({ atMs: 100, type: 'command', node, command: 'map-set', argument: `${node}=<b>` });
    run.add({ atMs: 200, type: 'command', node, command: 'lock', argument: 'door@500' });
  }
  run.runUntil(END_MS);
  const seen = Array.from({ length: END_MS / 20 }, (_, i) => packets!.at(20 * i)).flat();
  const rows = seen.flatMap(({ fields, rows: told }) => [fields, ...told]);
  expect(rows).toContainEqual(expect.objectContaining({ key: 'n1', value: '<b>' }));
  expect(rows).toContainEqual({ step: 'acquire', lock: 'door' });
  expect(
    rows.flatMap((row) => Object.values(row)).filter((cell) => typeof cell === 'object'),
  ).toEqual([]);
});

test('a member table changes when the log says so', () => {
  const { events, tables } = recorded(EXAMPLES.failure);
  const entries = events!.until(END_MS).filter(({ about }) => about === 'n7');
  expect(entries[0]).toMatchObject({ type: 'suspect', isOwn: true });
  expect(entries.filter(({ type }) => type === 'dead')).toHaveLength(7);
  for (const { atMs, node, type } of entries) {
    const statusAt = (ms: number) =>
      tables!.at(ms, Number(node.slice(1))).find(({ name }) => name === 'n7')!.status;
    expect(statusAt(atMs - 1)).not.toBe(type);
    expect(statusAt(atMs + 1)).toBe(type);
  }
});

test.each(['hearsay', 'consul'])('a large cluster of %s logs only who found out', (preset) => {
  const { events } = recorded(`#v1&question=members&preset=${preset}&loss=0&do=crash:9@5000`);
  const entries = events!.until(END_MS);
  expect(entries[0]).toMatchObject({ type: 'suspect', about: 'n9' });
  expect(entries.filter(({ isOwn }) => !isOwn)).toEqual([]);
});
