/** `hearsay agent` on a host of a `KernelLab`. The test reaches it through its control socket. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'vitest';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import type { AppProcess } from '../support/app-process.ts';
import { root } from '../support/ensure-built.ts';
import type { Namespace } from './namespace.ts';

/** A line of the JSON log. Events add their own fields. */
export interface LogEntry {
  readonly level: string;
  readonly message: string;
  readonly event?: string;
  readonly member?: string;
  readonly lost?: boolean;
}

export class LabAgent {
  readonly client: ControlClient;
  readonly #process: AppProcess;

  /**
   * Resolves when the agent has joined. It ends with the test.
   *
   * @param config content of its config file
   * @param program main file of a release
   */
  static async start(
    context: TestContext,
    host: Namespace,
    config: object,
    program = join(root, 'dist', 'cli', 'main.js'),
  ): Promise<LabAgent> {
    const folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
    const [file, socket] = [join(folder, 'config.json'), join(folder, 'agent.sock')];
    writeFileSync(file, JSON.stringify(config), { mode: 0o600 });
    const flags = ['--config', file, '--socket', socket, '--json', '--log-format', 'json'];
    const agent = host.start([process.execPath, program, 'agent', ...flags]);
    context.onTestFinished(async () => {
      await agent.kill();
      rmSync(folder, { recursive: true });
    });
    await agent.line(/"type":"ready"/);
    return new LabAgent(agent, socket);
  }

  private constructor(agent: AppProcess, socket: string) {
    this.#process = agent;
    this.client = new ControlClient(socket);
  }

  get log(): LogEntry[] {
    const entries = this.#process.lines.map((line) => JSON.parse(line) as LogEntry);
    return entries.filter((entry) => 'level' in entry);
  }

  /** Its `member-failed` events so far. */
  get failures(): Pick<LogEntry, 'member' | 'lost'>[] {
    return this.log.filter(({ event }) => event === 'member-failed');
  }
}
