import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface, type Interface } from 'node:readline';
import { ControlClient } from '../../agent/control/control-client.ts';
import type { AgentInfo } from '../../agent/client/agent-info.ts';
import type { AgentEvent } from '../../agent/client/messages.ts';
import { UsageError } from '../../core/index.ts';

export interface AgentProcessOptions {
  /** Program with its arguments, which prints its `AgentInfo` when it is ready. */
  readonly command: readonly string[];
  /** Path of its control socket. */
  readonly socket: string;
}

/** Exit code or signal of a process, and the end of its stderr. */
export interface ProcessExit {
  readonly code: number | null;
  readonly signal: string | null;
  readonly stderr: string;
}

/** A process that runs an agent. It ends when this process ends and closes its stdin. */
export class AgentProcess {
  /** Resolves when the agent is ready. Rejects with `StartError` if it ends before. */
  readonly ready: Promise<AgentInfo>;
  readonly ended: Promise<ProcessExit>;
  readonly client: ControlClient;
  readonly #child: ChildProcess;
  /** Lines of its standard output. */
  readonly #lines: Interface;

  constructor({ command, socket }: AgentProcessOptions) {
    // `detached` creates a process group, so Ctrl-C stops only this process.
    this.#child = spawn(process.execPath, command, {
      stdio: ['pipe', 'pipe', 'pipe'],
      detached: true,
      windowsHide: true,
    });
    this.#lines = createInterface(this.#child.stdout!);
    this.client = new ControlClient(socket);
    this.ended = processExit(this.#child);
    this.ready = this.#ready();
    this.ready.catch(() => {}); // Callers handle the rejection of `ready`.
  }

  /** Ends the process with SIGKILL, so it cannot leave the cluster. */
  kill(): void {
    this.#child.kill('SIGKILL');
  }

  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    if (process.platform === 'win32') {
      throw new UsageError('BAD_OPTION', 'Windows cannot pause a process: use the simulator');
    }
    this.#child.kill(signal);
  }

  /** Writes a line to its standard input. */
  send(line: string): void {
    this.#child.stdin?.write(`${line}\n`);
  }

  /** Calls `onEvent` for each event of the agent until the agent ends. */
  async follow(onEvent: (event: AgentEvent) => void): Promise<void> {
    try {
      for await (const event of this.client.events()) onEvent(event);
    } catch {
      // The process was killed. `ended` resolves.
    }
  }

  /** Calls `onLine` with each further line of its standard output. */
  readLines(onLine: (line: string) => void): void {
    this.#lines.on('line', onLine);
  }

  async #ready(): Promise<AgentInfo> {
    const line = new Promise<AgentInfo>((resolve) => {
      this.#lines.once('line', (text) => resolve(JSON.parse(text) as AgentInfo));
    });
    const early = this.ended.then(({ code, signal, stderr }) => {
      throw new StartError(
        code,
        stderr || `a daemon stopped before it had joined: ${signal ?? `exit code ${code}`}`,
      );
    });
    return Promise.race([line, early]);
  }
}

/** The agent stopped before it had joined. */
export class StartError extends Error {
  readonly code: number | null;

  constructor(code: number | null, message: string) {
    super(message);
    this.code = code;
  }
}

/** Long enough for the last error message of an agent. */
const STDERR_CHARS_MAX = 2000;

async function processExit(child: ChildProcess): Promise<ProcessExit> {
  let stderr = '';
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    stderr = (stderr + text).slice(-STDERR_CHARS_MAX);
  });
  child.stdin?.on('error', () => {}); // `close` reports the end of the process.
  return new Promise((resolve) => {
    child.once('error', (error) => resolve({ code: null, signal: null, stderr: error.message }));
    child.once('close', (code, signal) => resolve({ code, signal, stderr: stderr.trim() }));
  });
}
