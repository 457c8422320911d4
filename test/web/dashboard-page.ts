/** Agents that serve the dashboard, and the rows of its table. */
import type { Locator, Page } from 'playwright-core';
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
      const given = ['--http', '0', '--preset', 'local', ...seeds, ...flags];
      const { address, child, http } = await program.agent(name, given);
      agents.push({ address, http: http!, kill: (signal = 'SIGKILL') => child.kill(signal) });
    }
    return agents;
  };
}

export const member = (page: Page, text: RegExp): Locator => page.getByRole('row', { name: text });
