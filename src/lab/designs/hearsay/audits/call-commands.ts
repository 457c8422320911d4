/**
 * The commands of scenarios that only the simulator has. Each emits an event that tells the audits
 * of its call, because the protocol reports only results.
 */
import type { HearsayEnv, HearsayEvent } from '../../../../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../../../cluster/protocol/protocol.ts';
import { hashText, HearsayError, type HostEvent, type NodeId } from '../../../../core/index.ts';
import { toValue } from '../../../../features/kit/content.ts';
import type { JobSpec } from '../../../../features/run-once/candidate.ts';
import type { DirectRequest } from '../../../../features/send/protocol.ts';
import { WALL_START_MS } from '../../../../sim/engine/sim-env.ts';
import {
  askOf,
  jobOf,
  messagesOf,
  offerOf,
  ringOf,
  timedNameOf,
  TOPIC,
} from '../command-arguments.ts';
import type { OfferSpec, RingSpec } from '../command-arguments.ts';
import { largeBytes } from '../large-bytes.ts';

type CallEvent =
  | { readonly type: 'send-called'; readonly request: DirectRequest }
  /** `waitMs`: time until the job is due by the clock of the caller. */
  | { readonly type: 'job-called'; readonly job: JobSpec; readonly waitMs: number }
  /** The call threw an error with this code. */
  | { readonly type: 'send-refused' | 'job-refused'; readonly id: number; readonly code: string }
  /** The audit makes these calls, because it has the list of processes that they need. */
  | { readonly type: 'lock-wanted'; readonly name: string; readonly holdMs: number }
  | { readonly type: 'job-wanted'; readonly key: string; readonly dueMs: number }
  | { readonly type: 'referee-wanted' }
  | { readonly type: 'query-called'; readonly id: string }
  | {
      readonly type: 'ask-called';
      readonly id: string;
      readonly payload: Uint8Array;
      readonly answerBytes: number;
      readonly deadlineMs: number;
    }
  | {
      readonly type: 'cache-wanted';
      readonly calls: number;
      readonly writesPercent: number;
      readonly isSickly: boolean;
      readonly version: string | undefined;
      readonly spanMs: number;
    }
  | { readonly type: 'gauge-set'; readonly key: string }
  | ({ readonly type: 'offer-wanted' } & OfferSpec)
  | ({ readonly type: 'ring-opened' } & RingSpec);

/** Any event of a scenario. */
export type AuditedEvent = HearsayEvent | HostEvent | CallEvent;
export type EventOf<T> = Extract<AuditedEvent, { readonly type: T }>;

export const CALL_COMMANDS = {
  /** Argument: `member=count*bytes@timeoutMs`. */
  send(protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const { to, count, bytes, timeoutMs } = messagesOf(argument);
    for (let i = 0; i < count; i++) {
      const id = nextId(protocol);
      const name = callName(protocol.info.nodeId, id);
      const request = { id, to, name, payload: payloadOf(name, bytes), timeoutMs };
      emitCall(env, { type: 'send-called', request });
      const code = refusalOf(() => protocol.direct.send(env, request));
      if (code !== undefined) emitCall(env, { type: 'send-refused', id, code });
    }
  },
  /** Argument: `key=voter,voter@dueMs`, with the due time after the start of the scenario. */
  'run-once'(protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const { key, voters, atMs } = jobOf(argument);
    const id = nextId(protocol);
    const job = { id, key, voters, dueMs: WALL_START_MS + atMs, timeoutMs: JOB_TIMEOUT_MS };
    emitCall(env, { type: 'job-called', job, waitMs: Math.max(0, job.dueMs - env.wallMs) });
    const code = refusalOf(() => protocol.voting.apply(env, job));
    if (code !== undefined) emitCall(env, { type: 'job-refused', id, code });
  },
  /** Argument: `name`, `name=tag:value` or `name*weightTag`. */
  ring(_protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    emitCall(env, { type: 'ring-opened', ...ringOf(argument) });
  },
  /** Argument: `payloadBytes,answerBytes@deadlineMs`. */
  ask(protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const { payloadBytes, answerBytes, deadlineMs } = askOf(argument);
    const payload = payloadOf(callName(protocol.info.nodeId, nextId(protocol)), payloadBytes);
    const id = protocol.queries.ask(env, { name: TOPIC, payload, deadlineMs });
    emitCall(env, { type: 'ask-called', id, payload, answerBytes, deadlineMs });
  },
  /** Argument: `service:port=state*weight@load`. */
  offer(_protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    emitCall(env, { type: 'offer-wanted', ...offerOf(argument) });
  },
  /** Argument: `name=number`, `name=text`, or `name=` to delete it. The key is `gauges/name`. */
  gauge({ data }: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const [key = '', text = ''] = `gauges/${argument}`.split('=');
    const number = Number(text);
    if (text === '') data.delete(env, key);
    else data.set(env, key, toValue('gauge', Number.isFinite(number) ? number : text));
    emitCall(env, { type: 'gauge-set', key });
  },
  /** Argument: `calls,writes%@spanMs`, perhaps with `!` and `v2`. The first call sets those two. */
  cache(_protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const [calls = 0, writesPercent = 0, spanMs = 0] = argument.split(/\D+/).map(Number);
    const [, version] = argument.split('v');
    emitCall(env, {
      type: 'cache-wanted',
      calls,
      writesPercent,
      spanMs,
      version,
      isSickly: argument.includes('!'),
    });
  },
  /** Argument: `name@holdMs`. */
  lock(_protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const [name, holdMs] = timedNameOf(argument);
    emitCall(env, { type: 'lock-wanted', name, holdMs });
  },
  /** Argument: `key@dueMs`, with the due time after the start of the scenario. */
  job(_protocol: HearsayProtocol, env: HearsayEnv, argument = ''): void {
    const [key, atMs] = timedNameOf(argument);
    emitCall(env, { type: 'job-wanted', key, dueMs: WALL_START_MS + atMs });
  },
  /** Gives all nodes a referee. It has no effect after the first `lock` or `job`. */
  referee(_protocol: HearsayProtocol, env: HearsayEnv): void {
    emitCall(env, { type: 'referee-wanted' });
  },
};

/** Names one call among those of all instances. A message has this name. */
export function callName(caller: NodeId, id: number): string {
  return `${caller} ${id}`;
}

/** Bytes that differ for each text, so that a payload shows to which call it belongs. */
export function payloadOf(text: string, length: number): Uint8Array {
  return largeBytes(length, hashText(text));
}

/** Each instance counts from 1, as a restarted program does. */
function nextId(protocol: HearsayProtocol): number {
  const id = (lastIds.get(protocol) ?? 0) + 1;
  lastIds.set(protocol, id);
  return id;
}

export function emitCall(env: { emit(event: never): void }, event: CallEvent): void {
  env.emit(event as never);
}

/** Returns the code of the error that a call throws, if any. */
function refusalOf(call: () => void): string | undefined {
  try {
    call();
    return undefined;
  } catch (error) {
    if (error instanceof HearsayError) return error.code;
    throw error;
  }
}

const lastIds = new WeakMap<HearsayProtocol, number>();
/** The default of `runOnce`. */
const JOB_TIMEOUT_MS = 30_000;
