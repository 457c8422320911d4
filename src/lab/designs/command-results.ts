import type {
  GivenCommand,
  ObservedHost,
  ObservedRun,
} from '../../sim/scenario/scenario-design.ts';
import { WALL_START_MS } from '../../sim/engine/sim-env.ts';
import type { DynamoEvent } from '../../systems/dynamo/messages.ts';
import type { AuditedEvent } from './hearsay/audits/call-commands.ts';
import { milliseconds } from '../basics/statistics.ts';
import { callCount } from './hearsay/command-arguments.ts';

/** What became of all commands of one name. */
export interface CommandResult {
  /** A command such as `fill` makes many calls. */
  calls: number;
  /** Calls that were refused or have failed, by the reason. */
  readonly refused: Record<string, number>;
}

/** A command has stopped before its last `count` calls. */
export interface CallsRefused {
  readonly type: 'calls-refused';
  readonly command: string;
  readonly code: string;
  readonly count: number;
}

/** A write to Dynamo has begun. */
export interface PutCalled {
  readonly type: 'put-called';
  readonly id: number;
}

type CommandEvent = AuditedEvent | DynamoEvent | CallsRefused | PutCalled;

/** Commands whose caller waits for a result, with the measure of that wait. */
const WAITS = {
  send: 'sendAnsweredMs',
  lock: 'lockGrantedMs',
  job: 'jobDecidedMs',
  'run-once': 'jobDecidedMs',
  'map-set': 'writeStoredMs',
} as const;

interface Call {
  readonly command: keyof typeof WAITS;
  startMs?: number;
  endMs?: number;
  failure?: string | undefined;
}

/** Counts the calls of each command and their refusals, and measures how long callers wait. */
export class CommandResults {
  readonly #run: ObservedRun;
  readonly #results: Record<string, CommandResult> = {};
  readonly #calls = new Map<string, Call>();
  /** The audit of locks numbers locks and jobs in the order of their calls. */
  #lockCalls = 0;
  /** The latest command for the map, by instance and key. */
  readonly #mapCommands = new Map<string, string>();

  constructor(run: ObservedRun) {
    this.#run = run;
    run.on((host, event) => this.#handleEvent(host, event as CommandEvent));
  }

  handleCommand(
    { self }: ObservedHost,
    { argument, command }: GivenCommand,
    refusal: string | undefined,
  ): void {
    if (command.startsWith('map-'))
      this.#mapCommands.set(`${self} ${argument?.split('=')[0]}`, command);
    const count = callCount(command, argument);
    this.#resultOf(command).calls += count;
    if (refusal !== undefined) this.#refuse(command, refusal, count);
  }

  get results(): Readonly<Record<string, CommandResult>> {
    return this.#results;
  }

  /** The longest wait of each kind, without failed calls. Null: a call got no result. */
  get measures(): Readonly<Record<string, number | null>> {
    const results = Object.values(this.#results);
    if (results.length === 0) return {};
    const longest = new Map<string, number>();
    for (const { command, startMs = 0, endMs = Infinity, failure } of this.#calls.values()) {
      const ms = failure === undefined ? Math.max(0, endMs - startMs) : -Infinity;
      longest.set(WAITS[command], Math.max(ms, longest.get(WAITS[command]) ?? ms));
    }
    const waits = Array.from(
      longest,
      ([key, ms]) => [key, Number.isFinite(ms) ? milliseconds(ms) : null] as const,
    );
    const refusals = results.flatMap(({ refused }) => Object.values(refused));
    return { ...Object.fromEntries(waits), refusedCalls: refusals.reduce((a, b) => a + b, 0) };
  }

  #handleEvent(host: ObservedHost, event: CommandEvent): void {
    switch (event.type) {
      case 'calls-refused':
        return this.#refuse(event.command, event.code, event.count);
      case 'send-called':
        return this.#start(host, 'send', event.request.id);
      case 'send-refused':
        return this.#end(host, 'send', event.id, event.code);
      case 'direct-ended':
        return this.#end(host, 'send', event.id, event.outcome);
      case 'job-called':
        return this.#start(host, 'run-once', event.job.id, event.job.dueMs);
      case 'job-refused':
        return this.#end(host, 'run-once', event.id, event.code);
      case 'job-decided':
        return this.#end(host, 'run-once', event.id, event.outcome.result);
      case 'lock-wanted':
        return this.#start(host, 'lock', ++this.#lockCalls);
      case 'lock-granted':
        return this.#end(host, 'lock', event.id, 'done');
      case 'job-wanted':
        return this.#start(host, 'job', ++this.#lockCalls, event.dueMs);
      case 'lock-job-decided':
        return this.#end(host, 'job', event.id, event.result);
      case 'put-called':
        return this.#start(host, 'map-set', event.id);
      case 'put-done':
        return this.#end(host, 'map-set', event.id, event.isStored ? 'done' : 'no-quorum');
      case 'map-ready':
        return this.#drop(host, event.dropped, 'DATA_FULL');
      case 'map-unavailable':
        return this.#drop(host, event.dropped, 'not-joined');
      default:
    }
  }

  /** Counts writes that waited for the map in vain. Only `map-fill` does not name its keys. */
  #drop({ self }: ObservedHost, keys: readonly string[], reason: string): void {
    for (const key of keys)
      this.#refuse(this.#mapCommands.get(`${self} ${key}`) ?? 'map-fill', reason, 1);
  }

  /** The wait for a job begins when the job is due. */
  #start(host: ObservedHost, command: Call['command'], id: number, dueMs = 0): void {
    this.#callOf(host, command, id).startMs = Math.max(this.#run.elapsedMs, dueMs - WALL_START_MS);
  }

  #end(host: ObservedHost, command: Call['command'], id: number, result: string): void {
    const call = this.#callOf(host, command, id);
    call.endMs = this.#run.elapsedMs;
    if (SUCCESSES.has(result)) return;
    call.failure = result;
    this.#refuse(command, result, 1);
  }

  /** A call that ends at once can report its end before its start. */
  #callOf({ self }: ObservedHost, command: Call['command'], id: number): Call {
    const key = `${self} ${command} ${id}`;
    if (!this.#calls.has(key)) this.#calls.set(key, { command });
    return this.#calls.get(key)!;
  }

  #refuse(command: string, reason: string, count: number): void {
    if (count === 0) return;
    const { refused } = this.#resultOf(command);
    refused[reason] = (refused[reason] ?? 0) + count;
  }

  #resultOf(command: string): CommandResult {
    return (this.#results[command] ??= { calls: 0, refused: {} });
  }
}

const SUCCESSES: ReadonlySet<string> = new Set(['done', 'answered', 'ran', 'elsewhere']);
