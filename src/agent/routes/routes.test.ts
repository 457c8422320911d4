/** Each route on a real agent, against its own description. */
import { expect, test } from 'vitest';
import { Agents } from '../../../test/agent/agents.ts';
import { takesBytes } from '../api/fields.ts';
import { openApi } from '../api/openapi.ts';
import { ROUTES } from './routes.ts';

const agents = new Agents();

test('each route refuses unknown fields', async () => {
  const { agent } = await agents.start({ name: 'a', http: '0' });
  for (const route of ROUTES) {
    const url = agent.url + route.path.replaceAll(/\{\w+\}/g, 'a');
    const send = async (query: string, body: string | null) => {
      const response = await fetch(`${url}${query}`, { method: route.method, body });
      return `${response.status} ${await response.text()}`;
    };
    expect(await send('?colour=red', null)).toMatch(/^400 .*unknown option `colour`/);
    if (route.method === 'GET' || takesBytes(route.body)) continue;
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
