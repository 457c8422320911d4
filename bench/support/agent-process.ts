import { spawn, type ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import { cpuMsOf } from './process-costs.ts';

/** Process of `hearsay agent` in the cluster `bench`. */
export class AgentProcess {
  readonly client: ControlClient;
  readonly #process: ChildProcess;
  readonly #folder: string;

  /** Resolves when the agent has joined. */
  static async start(flags: readonly string[]): Promise<AgentProcess> {
    const folder = mkdtempSync(join(tmpdir(), 'hearsay-'));
    const socket = join(folder, 'agent.sock');
    const main = join(process.cwd(), 'dist', 'cli', 'main.js');
    const common = ['--cluster', 'bench', '--bind', '127.0.0.1:0', '--socket', socket, '--json'];
    const agent = spawn(process.execPath, [main, 'agent', ...common, ...flags], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await createInterface(agent.stdout)[Symbol.asyncIterator]().next();
    return new AgentProcess(agent, folder, socket);
  }

  private constructor(agent: ChildProcess, folder: string, socket: string) {
    this.#process = agent;
    this.#folder = folder;
    this.client = new ControlClient(socket);
  }

  /** CPU time of all threads in milliseconds; NaN if the system does not tell it. */
  get cpuMs(): number {
    try {
      return cpuMsOf(this.#process);
    } catch {
      return Number.NaN;
    }
  }

  stop(): void {
    this.#process.kill('SIGKILL');
    rmSync(this.#folder, { recursive: true });
  }
}
