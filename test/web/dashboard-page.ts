/** Agents that serve the dashboard, and the rows of its table. */
import { once } from 'node:events';
import { createServer, get } from 'node:http';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';
import type { Locator, Page } from 'playwright-core';
import { OPEN_HTTP } from '../support/open-http.ts';
import type { Program } from '../support/program.ts';

interface ServingAgent {
  readonly address: string;
  readonly http: string;
  kill(signal?: NodeJS.Signals): void;
}

/** Returns a function that starts a cluster. Its agents detect a death in about a second. */
export function agentStarter(
  program: Program,
): (names: readonly string[], flags?: readonly string[]) => Promise<ServingAgent[]> {
  return async (names, flags = []) => {
    const agents: ServingAgent[] = [];
    for (const name of names) {
      const seeds = agents.slice(0, 1).flatMap(({ address }) => ['--join', address]);
      const given = [...OPEN_HTTP, '--preset', 'local', ...seeds, ...flags];
      const { address, child, http } = await program.agent(name, given);
      agents.push({ address, http: http!, kill: (signal = 'SIGKILL') => child.kill(signal) });
    }
    return agents;
  };
}

/** Forwards GET requests to an agent, and can end its event streams as a proxy's timeout would. */
export async function startRelay(agent: string): Promise<{ url: string; endStreams(): void }> {
  const ends: (() => void)[] = [];
  const server = createServer(({ headers, url }, response) => {
    get(`${agent}${url}`, { headers }, (answer) => {
      response.writeHead(answer.statusCode!, answer.headers).flushHeaders();
      answer.pipe(response).on('close', () => answer.destroy());
      if (url!.startsWith('/v1/events')) ends.push(() => response.end());
    }).on('error', () => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    endStreams: () => ends.splice(0).forEach((end) => end()),
  };
}

export const member = (page: Page, text: RegExp): Locator => page.getByRole('row', { name: text });
