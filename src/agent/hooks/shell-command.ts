/**
 * Runs a shell command of an operator. Data from the cluster is passed on standard input and in the
 * environment, never in the command line.
 *
 * The command has its own process group. The whole group is killed on a timeout, on too much output
 * or by {@link ShellCommand.stop}.
 */
import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { durationText } from '../../core/quantity-text.ts';
import { withoutNamedSecrets } from '../../core/without-secrets.ts';
import { HAS_GROUPS, signalGroup } from './process-group.ts';

export interface CommandOptions {
  /** Command line for `sh -c`, or for cmd.exe on Windows. */
  readonly command: string;
  readonly input: string | Uint8Array;
  /** Added to the environment of the agent. */
  readonly environment: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /**
   * Maximum size of standard output. Without it, the output is discarded, the command is done when
   * its shell exits, and its background jobs keep running.
   */
  readonly outputBytesMax?: number;
  /**
   * A check gives its reason on either output. It has its result when the shell exits, even if a
   * process in the background keeps an output open until the timeout.
   */
  readonly isCheck?: boolean;
}

/** Failure of a command. */
export class ShellCommandError extends Error {
  override readonly name = 'CommandError';
  /** `exit`: it failed · `hung`, `flooded`, `stopped`: it was killed. */
  readonly why: 'exit' | 'hung' | 'flooded' | 'stopped';

  constructor(why: ShellCommandError['why'], message: string) {
    super(message);
    this.why = why;
    this.stack = `${this.name}: ${message}`; // The stack has no information for an operator.
  }
}

/** Running command. */
export class ShellCommand {
  /** Resolves to the standard output. Rejects with a {@link ShellCommandError}. */
  readonly output: Promise<Uint8Array>;
  readonly #options: CommandOptions;
  /** Without streams if it could not start, for example without free file descriptors. */
  readonly #child: ChildProcess;
  readonly #chunks: Uint8Array[] = [];
  #bytes = 0;
  /** End of the output that gives the reason of a failure. */
  #reasonTail = Buffer.alloc(0);
  #killError: ShellCommandError | undefined;

  constructor(options: CommandOptions) {
    this.#options = options;
    this.#child = spawn(options.command, {
      shell: true,
      detached: HAS_GROUPS,
      windowsHide: true,
      env: { ...environmentWithoutSecrets(), ...withoutNulCharacters(options.environment) },
      stdio: ['pipe', options.outputBytesMax === undefined ? 'ignore' : 'pipe', 'pipe'],
    });
    this.output = this.#run();
  }

  stop(): void {
    this.#kill('stopped', 'it was stopped');
  }

  async #run(): Promise<Uint8Array> {
    const { input, outputBytesMax, timeoutMs } = this.#options;
    const child = this.#child;
    const timer = setTimeout(() => {
      this.#kill(
        'hung',
        this.#withReason(`killed: it took longer than ${durationText(timeoutMs)}`),
      );
    }, timeoutMs);
    const collect = (chunk: Uint8Array): void => {
      this.#bytes += chunk.length;
      if (this.#bytes <= outputBytesMax!) this.#chunks.push(chunk);
      else this.#kill('flooded', `killed: it wrote more than ${outputBytesMax} bytes`);
    };
    const keepTail = (chunk: Uint8Array): void => {
      this.#reasonTail = Buffer.concat([this.#reasonTail, chunk]).subarray(-REASON_TAIL_BYTES);
    };
    child.stdout?.on('data', collect);
    child.stderr?.on('data', keepTail);
    if (this.#options.isCheck) {
      child.stderr?.on('data', collect);
      child.stdout?.on('data', keepTail);
    }
    // A command may end without reading its input.
    child.stdin?.on('error', () => {});
    child.stdin?.end(input);
    for (const event of ['error', 'close']) child.on(event, () => clearTimeout(timer));
    return new Promise((resolve, reject) => {
      child.on('error', (error) => reject(new ShellCommandError('exit', error.message)));
      const end = (code: number | null, signal: string | null): void => {
        const failure = this.#killError ?? this.#failureOf(code, signal);
        if (failure === undefined) resolve(Buffer.concat(this.#chunks));
        else reject(failure);
      };
      child.on('close', end);
      if (!this.#options.isCheck && outputBytesMax !== undefined) return;
      child.on('exit', (code, signal) => {
        if (outputBytesMax === undefined) {
          clearTimeout(timer);
          drainInBackground(child.stderr as Socket);
        }
        if (code === 0) end(code, signal);
        else setTimeout(end, LAST_OUTPUT_MS, code, signal).unref();
      });
    });
  }

  #failureOf(code: number | null, signal: string | null): ShellCommandError | undefined {
    if (code === 0) return undefined;
    const what = signal === null ? `exit code ${code}` : `terminated by ${signal}`;
    return new ShellCommandError('exit', this.#withReason(what));
  }

  /** Adds the last line of output. Secrets are hidden first, because a part has lost their form. */
  #withReason(what: string): string {
    const shown = withoutNamedSecrets(String(this.#reasonTail), process.env);
    const line = shown.trimEnd().split('\n').at(-1)!.slice(-REASON_LENGTH_MAX);
    return line === '' ? what : `${what}: ${line}`;
  }

  #kill(why: ShellCommandError['why'], message: string): void {
    if (this.#killError !== undefined) return;
    this.#killError = new ShellCommandError(why, message);
    signalGroup(this.#child, 'SIGKILL');
    // A child that has left the group may still have these open.
    this.#child.stdout?.destroy();
    this.#child.stderr?.destroy();
  }
}

/** A closed pipe would kill a job that writes, but an open one must not keep the agent up. */
function drainInBackground(pipe: Socket): void {
  if (pipe.destroyed) return;
  draining.add(pipe.unref().once('close', () => draining.delete(pipe)));
  const [oldest] = draining;
  if (draining.size > DRAINING_MAX && draining.delete(oldest!)) oldest!.destroy();
}

const draining = new Set<Socket>();
/** Jobs that never end must not use up the agent's file descriptors. */
const DRAINING_MAX = 256;

/** Environment of the agent without its secrets and the ways to other agents. */
function environmentWithoutSecrets(): NodeJS.ProcessEnv {
  // A program with `joinCluster` then does not warn of the settings that it inherits.
  const environment: NodeJS.ProcessEnv = { ...process.env, HEARSAY_AGENT_PID: `${process.pid}` };
  for (const name of PRIVATE_VARIABLES) delete environment[name];
  return environment;
}

const PRIVATE_VARIABLES = [
  'HEARSAY_SECRET',
  'HEARSAY_SECRET_FILE',
  'HEARSAY_IDENTITY_KEY',
  'HEARSAY_TLS_KEY',
  'HEARSAY_HTTP_KEY',
  'HEARSAY_HTTP_TOKENS',
  'HEARSAY_HTTP_TOKEN_FILE',
  'HEARSAY_TOKEN',
  'HEARSAY_TOKEN_FILE',
  'HEARSAY_AGENT', // A command talks to the agent that has started it.
  'NOTIFY_SOCKET', // A command could report to systemd for the agent.
];

/** Names can contain NUL characters, but the environment cannot. */
function withoutNulCharacters(
  environment: Readonly<Record<string, string>>,
): Record<string, string> {
  const entries = Object.entries(environment);
  return Object.fromEntries(entries.map(([key, value]) => [key, value.replaceAll('\0', '')]));
}

/** Enough for a whole private key. */
const REASON_TAIL_BYTES = 8192;
const REASON_LENGTH_MAX = 400;
/** Output that a shell wrote before its exit may be read after it. */
const LAST_OUTPUT_MS = 50;
