/** Readiness, quality, metrics and the log of a node that runs, but cannot do its work. */
import { writeFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { routeHandlers } from '../../../src/adapters/routes/cluster-routes.ts';
import type { Agent } from '../../../src/agent/agent.ts';
import { reloadCertificates } from '../../../src/entries/hearsay.ts';
import { Agents } from '../../agent/agents.ts';
import { skipWithout } from '../../support/required-tool.ts';
import { certifier } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';
import { DAY_MS, TlsAuthority } from './tls-authority.ts';

const [nodes, agents] = [new Nodes(), new Agents()];
afterEach(() => void vi.useRealTimers());

/** Moves the wall clock of this process, and lets it go on. */
function skipMinutes(minutes: number): void {
  vi.useFakeTimers({
    toFake: ['Date'],
    now: Date.now() + minutes * 60_000,
    shouldAdvanceTime: true,
  });
}

async function signsOf({ cluster, url }: Agent) {
  const ready = await fetch(`${url}/v1/health/ready`);
  const metrics = await (await fetch(`${url}/metrics`)).text();
  return {
    status: [ready.status, (await routeHandlers(cluster).get('/v1/health/ready')!('')).status],
    body: await ready.json(),
    metrics: metrics.match(/^hearsay_node_(ready|trouble).* 1$/gm),
    quality: cluster.self.quality,
  };
}

const WORKING = {
  status: [200, 200],
  body: { phase: 'running' },
  metrics: ['hearsay_node_ready 1'],
  quality: 'sound',
};

function disabledBy(cause: string): object {
  return {
    status: [503, 503],
    body: { phase: 'running', troubles: [cause] },
    metrics: [`hearsay_node_trouble{cause="${cause}"} 1`],
    quality: 'unsound',
  };
}

test.for(['certificate', 'authority'])(
  'a node whose TLS %s expires gives up its keys until it is renewed',
  async (what, context) => {
    skipWithout(context, 'openssl');
    const root = new TlsAuthority(nodes.folder);
    const days = (60 * 60_000) / DAY_MS;
    const { cert, key, ca } =
      what === 'authority'
        ? new TlsAuthority(nodes.folder, root, [-1, days]).issue()
        : root.issue(-1, days);
    const tls = { cert: nodes.file(cert), key: nodes.file(key), ca };
    const a = await nodes.join('a', { tls: root.issue() });
    const errors: string[] = [];
    const logger = { debug() {}, info() {}, warn() {}, error: (text: string) => errors.push(text) };
    const options = { name: 'b', http: '0', seeds: [a.self.address], tls, logger };
    const { agent } = await agents.start(options);
    const owners = (): string[] => a.ring('x').members.map(({ name }) => name);
    expect(agent.info().tls!.expires).toBeLessThanOrEqual(Date.now() + days * DAY_MS);
    expect(await signsOf(agent)).toEqual(WORKING);

    skipMinutes(61);
    await eventually(() => expect(a.members.get('b')).toMatchObject({ trouble: 'tls' }));
    expect(owners()).toEqual(['a']);
    expect(await signsOf(agent)).toEqual(disabledBy('tls'));
    expect(errors).toEqual([expect.stringMatching(`cannot operate .*the ${what} .*expired on`)]);
    expect(nodes.log).toMatch(/a: member b .* is unsound: its TLS certificate/);

    const renewed = root.issue();
    writeFileSync(tls.cert, renewed.cert);
    writeFileSync(tls.key, renewed.key);
    reloadCertificates(agent.cluster);
    await eventually(() => expect(owners()).toEqual(['a', 'b']));
    expect(await signsOf(agent)).toEqual(WORKING);
  },
);

test('a node with an expired identity is not ready', async () => {
  const identity = certifier(nodes)('a', { notAfterMs: Date.now() + 3_600_000 });
  const { agent } = await agents.start({ name: 'a', http: '0', ...identity });
  skipMinutes(61);
  await eventually(async () => expect(await signsOf(agent)).toEqual(disabledBy('identity')));
  vi.useRealTimers();
  await eventually(async () => expect(await signsOf(agent)).toEqual(WORKING));
});

test('the certificate of the HTTP API has an end, too', async (context) => {
  skipWithout(context, 'openssl');
  const { cert, key } = new TlsAuthority(nodes.folder).issue(-1, 2);
  const { agent } = await agents.start({ name: 'a', http: '0', httpCert: cert, httpKey: key });
  expect(Math.round((agent.info().https!.expires - Date.now()) / DAY_MS)).toBe(2);
});
