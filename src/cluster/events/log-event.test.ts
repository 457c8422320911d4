import { expect, test } from 'vitest';
import type { ClusterEvent } from './events.ts';
import { logEvent } from './log-event.ts';
import { SILENT } from '../../core/logger.ts';
import { withoutErrors } from './logger.ts';

const member = {
  name: 'b',
  address: '10.0.0.2:7946',
  nodeId: '1234567890abcdef',
  status: 'alive',
  tags: {},
  quality: 'sound',
  streams: 'yes',
  start: 1,
  counter: 0,
} as const;
const accusers = [
  { by: 'a', met: 'silence' },
  { by: 'c', met: 'refused' },
  { by: 'd', met: 'silence' },
] as const;
const helpers = [
  { name: 'c', met: 'refused', tookMs: 5 },
  { name: 'd', met: undefined, tookMs: undefined },
] as const;
const path = { tookMs: 758.2, stream: 'untried', helpers, rttMs: 1, health: 0 } as const;
const before = member;
const source = '10.0.0.3:7946';
const name = 'member b (instance 12345678)';

test.each<[string, ClusterEvent]>([
  [
    `info ${name} returned at 10.0.0.2:7946`,
    { type: 'member-rejoined', member, before, why: 'returned' },
  ],
  [
    `info ${name} is alive again: it restarted at 10.0.0.2:7946`,
    { type: 'member-rejoined', member, before: { ...before, status: 'dead' }, why: 'restarted' },
  ],
  [
    `debug a suspects ${name}: no reply to a, d; refused a connection from c; probe failed after ` +
      '758 ms: TCP was not tried, c was refused, d did not answer',
    { type: 'member-suspected', member, accuser: 'a', accusers, path, again: false },
  ],
  [
    `debug ${name} refuted the suspicion after 2.0 s`,
    { type: 'member-refuted', member, before, afterMs: 2000 },
  ],
  [
    `warn ${name} failed: no reply to a, d; refused a connection from c`,
    { type: 'member-failed', member, accusers, own: true, afterMs: 4000 },
  ],
  [
    'info other members suspected this node (no reply to a); it refuted the claim; health score 2',
    { type: 'accused', status: 'suspect', accusers: accusers.slice(0, 1), health: 2 },
  ],
  [
    'warn this node was offline or paused for at least 60 min, ' +
      'so it cleared its member list and is rejoining',
    { type: 'slept', forMs: 3_600_000, forgotten: 2 },
  ],
  [
    "warn rejected 3 map writes from 10.0.0.3:7946 (last key: k): the writer's clock is 400.0 s " +
      'ahead: correct it',
    { type: 'stamp-refused', key: 'k', aheadMs: 400_000, source, own: false, count: 3 },
  ],
  [
    'warn out of space for large values: cannot store map key k (999 bytes): raise ' +
      'tuning.valuesBytesMax or delete values',
    { type: 'value-refused', name: undefined, key: 'k', length: 999 },
  ],
  [
    "warn out of space for values: cannot store a's state key k (9 bytes): raise " +
      'tuning.dataBytesMax, stateEntriesMax or mapEntriesMax or delete values',
    { type: 'value-refused', name: 'a', key: 'k', length: 9 },
  ],
  [
    'warn rejected input from 10.0.0.3:7946: a reply from a node that shares no key with this ' +
      'one (wrong-key, 7 times)',
    { type: 'rejected', reason: 'wrong-key', source, count: 7 },
  ],
  [
    'warn rejected input from 10.0.0.3:7946: not encrypted, but this node has a key (plain, once)',
    { type: 'rejected', reason: 'plain', source, count: 1 },
  ],
  ['info this node has stopped: it left the cluster', { type: 'closed', reason: 'left' }],
  [
    'warn this node has stopped: it left the cluster, but no remaining member is known to have ' +
      '2 events, state key a, map keys b, c, d, e, f and 2 more',
    {
      type: 'closed',
      reason: 'left',
      undelivered: { events: 2, tags: false, state: ['a'], map: [...'bcdefgh'] },
    },
  ],
  ['error this node has stopped: an operator evicted it', { type: 'closed', reason: 'evicted' }],
])('%s', (line, event) => {
  const lines: string[] = [];
  const at = (level: string) => (text: string) => void lines.push(`${level} ${text}`);
  const logger = { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error') };
  logEvent(logger, event);
  expect(lines).toEqual([line]);
});

test('a logger can receive the events themselves, and its errors are ignored', () => {
  const received: string[] = [];
  const logger = withoutErrors({
    ...SILENT,
    logEvent: (level, text, { type }) => {
      received.push(level, text, type);
      throw new Error('the disk is full');
    },
  });
  logEvent(logger, { type: 'isolated' });
  expect(received).toEqual(['warn', 'this node knows of no other live members', 'isolated']);
});
