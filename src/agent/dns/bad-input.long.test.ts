/** The DNS server has no authentication, so it has to withstand any bytes. */
import { once } from 'node:events';
import type { Socket } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { askUdp, connectTcp, framed, queryFor } from '../../../test/agent/dns-client.ts';
import { responseOf, responsesOn } from '../../../test/agent/dns-client.ts';
import { readQuery, redirectToTcp, respond } from './dns-messages.ts';
import { ServiceZone } from './service-zone.ts';
import { UdpLimits } from './udp-limits.ts';

const agents = new Agents();
const GOOD = queryFor('web.service.hearsay', 'SRV', 4096);
const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex');
const HEADER = '0001 0100 0001 0000 0000 0000';

async function start() {
  const { address, agent } = await agents.start({ name: 'a', serveDns: '0' });
  await agents.start({ name: 'b', seeds: [address] }); // Alone, it would only answer SERVFAIL.
  for (let i = 0; i < 50; i++)
    agent.cluster.services.offer('web', { port: 80, host: `fd00::${i}` });
  return { agent, server: agent.info().dns!.address };
}

test.for([
  ['a name that points to itself', hex(`${HEADER} c00c 0001 0001`), 'FORMERR'],
  ['a name that points to its own start', hex(`${HEADER} 0161 c00c 0001 0001`), 'FORMERR'],
  ['a dot inside a label', hex(`${HEADER} 03612e62 00 0001 0001`), 'FORMERR'],
  ['65,535 questions', hex('0001 0100 ffff 0000 0000 0000 00 0001 0001'), 'FORMERR'],
  ['a cut question', GOOD.subarray(0, 20), 'FORMERR'],
  ['8 kB of padding', Buffer.concat([GOOD, Buffer.alloc(8000)]), 'FORMERR'],
  ['an update', hex('0001 2800 0001 0000 0000 0000 00 0006 0001'), 'NOTIMP'],
  ['the CHAOS class', hex(`${HEADER} 07 68656172736179 00 0010 0003`), 'REFUSED'],
] as const)('%s gets an error that is no larger', async ([, message, rcode]) => {
  const response = await askUdp((await start()).server, message);
  expect(response).toMatchObject({ rcode, answers: [] });
  expect(response.bytes).toBeLessThanOrEqual(message.length);
});

test('responses and fragments get no reply, and are counted', async () => {
  const { agent, server } = await start();
  const response = hex('0001 8000 0001 0000 0000 0000 00 0001 0001');
  expect(await askUdp(server, response, hex('0001'), GOOD)).toMatchObject({ id: 7 });
  expect(agent.info().dns).toMatchObject({ answered: 1, malformed: 2 });
});

test('any message gets a well-formed response within the size limit, or none', async () => {
  const { agent } = await start();
  const zone = new ServiceZone(agent.cluster, 'hearsay');
  const mutated = fc
    .tuple(
      fc.constantFrom(GOOD, queryFor('fd000000000000000000000000000001.addr.hearsay', 'AAAA')),
      fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 4 }),
      fc.uint8Array({ maxLength: 20 }),
    )
    .map(([original, changes, tail]) => {
      const message = Buffer.concat([original, tail]);
      for (const [at, byte] of changes) message[at % message.length] = byte;
      return message;
    });
  const random = fc.uint8Array().map((bytes) => Buffer.concat([hex(HEADER), bytes]));
  const rcodes = new Set<string>();
  const property = fc.property(fc.oneof(mutated, random), (message) => {
    const query = readQuery(message);
    if (query === undefined) return;
    const { bytes, id, rcode, type } = responseOf(respond(query, zone.lookUp.bind(zone), 1232));
    rcodes.add(rcode);
    const isSmall = bytes <= 1232 && redirectToTcp(query).length <= message.length;
    expect([isSmall, id, type]).toEqual([true, message.readUInt16BE(), 'response']);
  });
  await fc.assert(property, { numRuns: 50_000 });
  expect([...rcodes].sort()).toEqual(['FORMERR', 'NOERROR', 'NOTIMP', 'NXDOMAIN', 'REFUSED']);
});

test('pipelined queries are answered, even if they arrive in pieces before a FIN', async () => {
  const socket = await connectTcp((await start()).server);
  const queries = Buffer.concat(Array.from({ length: 30 }, () => framed(GOOD)));
  for (const byte of queries.subarray(0, 100)) socket.write(Buffer.of(byte));
  const responses = await responsesOn(socket.end(queries.subarray(100)));
  expect(responses.map(({ answers }) => answers!.length)).toEqual(Array(30).fill(50));
});

test('the announcement of an oversized query closes the connection', async () => {
  const { agent, server } = await start();
  const socket = await connectTcp(server);
  socket.write(hex('ffff'));
  expect(await responsesOn(socket)).toEqual([]);
  expect(agent.info().dns).toMatchObject({ malformed: 1 });
});

test('clients that never finish are closed, and lock out nobody', async () => {
  const { server } = await start();
  const stalled: Socket[] = [];
  for (let i = 0; i < 300; i++) stalled.push((await connectTcp(server)).resume());
  const closes = stalled.map(async (socket) => new Promise((done) => socket.on('close', done)));
  const trickle = setInterval(() => stalled.at(-1)!.write(Buffer.of(4)), 200);
  const socket = await connectTcp(server);
  expect(await responsesOn(socket.end(framed(GOOD)))).toHaveLength(1);
  expect(stalled.filter(({ closed }) => !closed).length).toBeLessThanOrEqual(256);
  await Promise.all(closes.filter((_, i) => !stalled[i]!.closed));
  clearInterval(trickle);
});

test("a client that doesn't read gets only what the kernel buffers", async () => {
  const { agent, server } = await start();
  const socket = await connectTcp(server);
  socket.write(Buffer.concat(Array.from({ length: 500_000 }, () => framed(GOOD))));
  await once(socket, 'error');
  expect(agent.info().dns!.answered).toBeLessThan(10_000);
});

test('UDP answers are limited per client and in total', () => {
  const limits = new UdpLimits();
  const tally = (now: number, ipOf: (index: number) => string) => {
    const counts = { answer: 0, redirect: 0, drop: 0 };
    for (let i = 0; i < 10_000; i++) counts[limits.decide(now, ipOf(i))]++;
    return counts;
  };
  expect(tally(0, () => '10.0.0.1')).toEqual({ answer: 200, redirect: 2000, drop: 7800 });
  expect(limits.decide(1, '10.0.0.2')).toBe('answer');
  expect(tally(1000, (i) => `fd00::${i}`)).toEqual({ answer: 2000, redirect: 2000, drop: 6000 });
});
