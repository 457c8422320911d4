import { expect, test, vi } from 'vitest';
import { ReplayGuard } from '../../../src/core/transport/replay-guard.ts';
import { rotateKeys } from '../../../src/entries/hearsay.ts';
import { drawSecret } from '../../../src/live/net/secret.ts';
import { Agents } from '../../agent/agents.ts';
import { certifier } from './certifier.ts';
import { eventually, Nodes } from './nodes.ts';

const [nodes, agents] = [new Nodes(), new Agents()];
const certified = certifier(nodes);
const WEB = { publish: ['web.*'], write: ['web/*'], evict: false };

test('a role limits topics, map keys, eviction and rotation', async () => {
  const counters = vi.spyOn(ReplayGuard.prototype, 'startCounterAt');
  const secretFile = nodes.file(drawSecret());
  const a = await nodes.join('a', { ...certified('a'), secretFile });
  const options = { ...certified('b', { role: WEB }), secretFile, seeds: [a.self.address] };
  const { agent, client } = await agents.start({ name: 'b', http: '0', ...options });
  expect(new Set([0, ...counters.mock.calls.flat()]).size).toBe(3); // Keeps nonces unique.
  await client.set('map', 'web/color', 'red');
  await client.publish('web.deploy', { value: 1 });
  await eventually(() => expect(a.map.get('web/color')).toBe('red'));
  for (const [method, path, body] of [
    ['PUT', 'map/db', '1'],
    ['POST', 'topics/db', '{"value":1}'],
    ['POST', 'evict', '{"name":"a"}'],
    ['POST', 'keys/rotate', '{}'],
  ] as const) {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`${agent.url}/v1/${path}`, { method, body, headers });
    expect(await response.json()).toMatchObject({ status: 403, code: 'NOT_PERMITTED' });
  }
  const prepare = { step: 'prepare', rotation: '', mustSave: true };
  expect(await agent.cluster.send('a', 'hearsay:rotate', prepare)).toEqual({
    refused: 'the role of b does not allow key rotation',
  });
  expect(await rotateKeys(a)).toMatchObject({ members: 2 });
  const metrics = await (await fetch(`${agent.url}/metrics`)).text();
  expect(metrics).toContain(`{kind="identity"} ${agent.info().identity!.expires! / 1000}`);
});
