/** Agents in this process, each with a client. By default they stop after each test. */
import { join } from 'node:path';
import { afterEach } from 'vitest';
import { Agent } from '../../src/agent/agent.ts';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import type { AgentOptions } from '../../src/agent/options/agent-options.ts';
import { userSecret } from '../../src/live/user-credentials.ts';
import { temporaryFolder } from '../support/temporary-folder.ts';

export class Agents {
  /** Folder of the control sockets. */
  readonly folder = temporaryFolder();
  readonly #running: Agent[] = [];

  /** Call it at the top of a test file or suite, because it registers hooks of vitest. */
  constructor(after: (stop: () => Promise<void>) => void = afterEach) {
    after(async () => {
      for (const agent of this.#running.splice(0)) {
        await agent.cluster.leave();
        await agent.ended();
      }
    });
  }

  socketOf(name: string): string {
    return join(this.folder, `${encodeURIComponent(name)}.sock`);
  }

  /** Rejects as `Agent.start` does. On loopback, HTTP needs no token unless `insecure` is set. */
  async start(options: Omit<AgentOptions, 'socket'>) {
    const socket = this.socketOf(options.name);
    const isOpen = /^(127\.0\.0\.1:)?\d+$/.test(options.http ?? '') && !('insecure' in options);
    const secret = options.secretFile === undefined && { secret: userSecret().text };
    const open = isOpen && { insecure: true, ...secret };
    const agent = await Agent.start({ bind: '127.0.0.1:0', ...open, ...options, socket });
    this.#running.push(agent);
    return { agent, client: new ControlClient(socket), address: agent.cluster.self.address };
  }
}
