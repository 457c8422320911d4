/** Each route on a real agent, against its own description. */
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { drawSecret } from '../../entries/net.ts';
import { content } from '../api/fields.ts';
import { openApi } from '../api/openapi.ts';
import type { Route } from '../api/route.ts';
import { ROUTES } from './routes.ts';

const agents = new Agents();
const nameOf = ({ method, path }: Route): string => `${method} ${path}`;

/** Bodies of the routes that require one. */
const BODIES: Readonly<Record<string, unknown>> = {
  'POST /v1/tags': { tags: { role: 'db' } },
  'PATCH /v1/tags': { tags: { zone: 'b' }, remove: ['role'] },
  'PUT /v1/state/{key}': { cpu: 0.5 },
  'PUT /v1/map/{key}': [1, 'two', null],
  'POST /v1/topics/{topic}': { value: 1, trace: true },
  'POST /v1/query': { name: 'info', tags: { zone: 'b' } },
  'PUT /v1/impairments': { loss: 0.1, block: ['udp'] },
};
/** They write what others read, or end the agent. */
const FIRST = ['PATCH /v1/tags', 'PUT /v1/state/{key}', 'PUT /v1/map/{key}'];
const LAST = ['DELETE /v1/state/{key}', 'DELETE /v1/map/{key}', 'POST /v1/leave'];
/** They need a second node or key, and have their own tests. */
const OTHERS = [
  'POST /v1/evict',
  'POST /v1/join',
  'POST /v1/keys',
  'POST /v1/keys/use',
  'POST /v1/keys/remove',
  'POST /v1/keys/rotate',
];

test('each route answers as its schema says', async () => {
  const secret = drawSecret();
  const { agent } = await agents.start({ name: 'a', http: '0', allowImpairments: true, secret });
  const order = (route: Route): number =>
    FIRST.includes(nameOf(route))
      ? 0
      : LAST.includes(nameOf(route))
        ? 2 + LAST.indexOf(nameOf(route))
        : 1;
  for (const route of ROUTES.toSorted((a, b) => order(a) - order(b))) {
    const name = nameOf(route);
    if (OTHERS.includes(name)) continue;
    const url = agent.url + route.path.replace('{name}', 'a').replace(/\{\w+\}/, 'x');
    const body = BODIES[name] === undefined ? null : JSON.stringify(BODIES[name]);
    const response = await fetch(url, { method: route.method, body });
    expect([name, response.status]).toEqual([name, 200]);
    if (route.answer === undefined) {
      await response.body?.cancel();
      continue;
    }
    const answer: unknown = await response.json();
    if (route.answer !== content)
      expect([name, route.answer.parse(answer)]).toEqual([name, answer]);
  }
});

test('each route refuses unknown fields', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  for (const route of ROUTES) {
    const url = agent.url + route.path.replaceAll(/\{\w+\}/g, 'a');
    const send = async (query: string, body: string | null) => {
      const response = await fetch(`${url}${query}`, { method: route.method, body });
      return `${response.status} ${await response.text()}`;
    };
    expect(await send('?colour=red', null)).toMatch(/^400 .*unknown option `colour`/);
    if (route.method === 'GET' || route.body === content) continue;
    expect(await send('', '{"colour":"red"}')).toMatch(/^400 .*unknown option `colour`/);
  }
});

test('the document has every route, and refers only to schemas that it contains', () => {
  const text = JSON.stringify(openApi(ROUTES));
  const { components, paths } = JSON.parse(text) as {
    components: { schemas: object };
    paths: Record<string, Record<string, unknown>>;
  };
  for (const { method, path } of ROUTES) expect(paths[path]?.[method.toLowerCase()]).toBeDefined();
  for (const [, name] of text.matchAll(/#\/components\/schemas\/(\w+)/g)) {
    expect(components.schemas).toHaveProperty(name!);
  }
  expect(text).not.toContain('$defs');
});
