import { ByteWriter } from '../../../core/index.ts';
import { LARGE_BYTES_MAX, QUERY_MS_MAX } from '../../../features/queries/messages.ts';
import {
  JOB_KEY_BYTES_MAX,
  VOTERS_BYTES_MAX,
  VOTERS_MAX,
} from '../../../features/run-once/messages.ts';
import { DIRECT_BYTES_MAX, DIRECT_MS_MAX } from '../../../features/send/messages.ts';
import type { Tags } from '../../../membership/members/member-info.ts';
import { FORGERY_KINDS } from './forgeries.ts';
import { BUSY_DAY, type History } from './hearsay-history.ts';
import { largeBytes } from './large-bytes.ts';

/** Arguments that the commands of scenarios accept, with an example. Others accept any text. */
const ARGUMENTS: Readonly<Record<string, readonly [pattern: RegExp, example: string]>> = {
  join: [/^\S+:\d+$/, 'an address such as 10.0.0.1:7946'],
  evict: [/./, 'the name of a member'],
  forge: [new RegExp(`^(${FORGERY_KINDS.join('|')})=.`), 'kind=member, such as state=n1'],
  age: [/^\d+,\d+\*\d+$/, 'tombstones,crashed*keys, such as 2000,10*300'],
  set: [/^[^=]+=/, 'key=value'],
  'map-set': [/^[^=]+=/, 'key=value'],
  'set-large': [/^[^=]+=\d+\*\d+$/, 'key=number*bytes, such as photo=1*50000'],
  'map-set-large': [/^[^=]+=\d+\*\d+$/, 'key=number*bytes, such as photo=1*50000'],
  delete: [/./, 'a key'],
  'map-delete': [/./, 'a key'],
  fill: [/^[^=]*=\d+\*\d+$/, 'prefix=count*bytes, such as k=100*20'],
  'map-fill': [/^[^=]*=\d+\*\d+$/, 'prefix=count*bytes, such as k=100*20'],
  query: [/^[1-9]\d*$/, 'the deadline in milliseconds'],
  publish: [/^[^*]*(\*\d+)?$/, 'key=text or key=text*times'],
  zone: [/./, 'the name of a zone'],
  'publish-many': [/^\d+(\*\d+)?$/, 'the number of events, or number*times'],
  send: [/^[^=]+=\d{1,5}\*\d+(@[1-9]\d*)?$/, 'member=count*bytes@timeoutMs, such as n1=3*100@5000'],
  'run-once': [/^[^=]+=[^,@]+(,[^,@]+)*@\d+$/, 'key=voters@dueMs, such as report=n0,n1,n2@20000'],
  ring: [/^[^=]+(=[^:]+:.*)?$/, 'name, name=tag:value or name*weightTag'],
  ask: [/^\d+,\d+@[1-9]\d*$/, 'payloadBytes,answerBytes@deadlineMs, such as 100,60000@5000'],
  offer: [
    /^[\w/-]{1,128}:[1-9]\d*=(passes|fails|hangs|withdrawn)(\*\d{1,9})?(@\d{1,9})?$/,
    'service:port=passes, fails, hangs or withdrawn, such as web:80=passes',
  ],
  gauge: [/^[\w/-]{1,128}=[\w.+-]{0,128}$/, 'name=number, such as users=12'],
  cache: [
    /^\d{1,5},(\d\d?|100)%@\d{1,9}!?(v\d{1,9})?$/,
    'calls,writes%@spanMs, such as 100,5%@10000 or, with a version, 100,5%@10000v2',
  ],
  lock: [/^[\w/-]{1,128}@\d{1,9}$/, 'name@holdMs, such as import@5000'],
  job: [/^[\w/-]{1,128}@\d{1,9}$/, 'key@dueMs, such as report@20000'],
};

/** Commands with a default for their argument. */
const OPTIONAL: ReadonlySet<string> = new Set(['query', 'publish', 'publish-many']);

/** Returns what to give instead of a wrong argument; undefined if the command accepts it. */
export function argumentAdvice(command: string, argument: string | undefined): string | undefined {
  const [pattern, example] = ARGUMENTS[command] ?? [];
  const isRight = argument === undefined ? OPTIONAL.has(command) : pattern?.test(argument);
  return isRight === true ? exceededLimit(command, argument ?? '') : example;
}

export function historyOf(argument: string): History {
  const [tombstones = 0, crashed = 0, keys = 0] = argument.split(/[,*]/).map(Number);
  return { tombstones, crashed, keys };
}

/** The protocol relies on the API to refuse calls beyond these limits. */
function exceededLimit(command: string, argument: string): string | undefined {
  if (command === 'send') {
    const { bytes, count, timeoutMs } = messagesOf(argument);
    if (bytes >= DIRECT_BYTES_MAX) return `at most ${DIRECT_BYTES_MAX - 1} bytes`;
    if (count * bytes > SENT_BYTES_MAX) return `at most ${SENT_BYTES_MAX} bytes in total`;
    if (timeoutMs > DIRECT_MS_MAX) return `a timeout of at most ${DIRECT_MS_MAX} ms`;
  } else if (command === 'ask') {
    const { payloadBytes, answerBytes, deadlineMs } = askOf(argument);
    if (Math.max(payloadBytes, answerBytes) > LARGE_BYTES_MAX)
      return `at most ${LARGE_BYTES_MAX} bytes`;
    if (deadlineMs > QUERY_MS_MAX) return `a deadline of at most ${QUERY_MS_MAX} ms`;
  } else if (command === 'age') {
    const history = historyOf(argument);
    const excess = (['tombstones', 'crashed', 'keys'] as const).find(
      (key) => history[key] > BUSY_DAY[key],
    );
    if (excess !== undefined) return `at most ${BUSY_DAY[excess]} ${excess}`;
  } else if (command === 'offer') {
    if (offerOf(argument).port > 65_535) return 'a port of at most 65535';
  } else if (command === 'run-once') {
    const { key, voters } = jobOf(argument);
    if (textBytes(key).length > JOB_KEY_BYTES_MAX) {
      return `a key of at most ${JOB_KEY_BYTES_MAX} bytes`;
    }
    if (voters.length > VOTERS_MAX || textBytes(voters.join('')).length > VOTERS_BYTES_MAX) {
      return `at most ${VOTERS_MAX} voters, whose names total at most ${VOTERS_BYTES_MAX} bytes`;
    }
  }
  return callBytes(command, argument) > CALL_BYTES_MAX
    ? `at most ${CALL_BYTES_MAX} bytes`
    : undefined;
}

/** No option allows a larger value. */
const CALL_BYTES_MAX = 2 ** 26;
/** The audit keeps each message in memory, also a refused one. */
const SENT_BYTES_MAX = 2 ** 30;

/** A key with its value. */
export type KeyValue = readonly [key: string, bytes: Uint8Array];

/** Parses `key=text`. */
export function entryOf(argument: string): KeyValue {
  const at = argument.indexOf('=');
  return [argument.slice(0, Math.max(0, at)), textBytes(argument.slice(at + 1))];
}

/** Parses `key=number*bytes`. Each number gives other bytes. */
export function largeEntryOf(argument: string): KeyValue {
  const [key, number, bytes] = productOf(argument);
  return [key, largeBytes(Number(bytes), Number(number))];
}

/** Parses `prefix=count*bytes`, and returns one of its keys. */
export function entryToFill(argument: string, index: number): KeyValue {
  const [prefix, , bytes] = productOf(argument);
  return [`${prefix}${index}`, largeBytes(Number(bytes), index)];
}

/** Number of calls that a command makes. */
export function callCount(command: string, argument = '1'): number {
  return REPEATED.has(command) ? Number(productOf(argument)[1]) : 1;
}

const REPEATED: ReadonlySet<string> = new Set(['fill', 'map-fill', 'publish-many', 'send']);

/** Approximate size of the data in each call of a command. */
export function callBytes(command: string, argument = ''): number {
  const [, text, factor = '1'] = productOf(argument);
  const number = Number.parseInt(factor, 10) || 0;
  if (command === 'publish') return text.length * number;
  return REPEATED.has(command) || command.endsWith('-large') ? number : argument.length;
}

/** Parses `key=text*times`, which repeats the text. The key may be empty. */
export function eventOf(argument: string): KeyValue {
  const [key, text, times = 1] = productOf(argument);
  return [key, textBytes(text.repeat(Number(times)))];
}

/** Parses `member=count*bytes@timeoutMs`. The timeout has the default of `send`. */
export function messagesOf(argument: string): {
  readonly to: string;
  readonly count: number;
  readonly bytes: number;
  readonly timeoutMs: number;
} {
  const [to, count, rest = ''] = productOf(argument);
  const [bytes, timeoutMs = 5000] = rest.split('@');
  return { to, count: Number(count), bytes: Number(bytes), timeoutMs: Number(timeoutMs) };
}

/** Parses `key=voter,voter@atMs`. Returns the voters sorted, each once. */
export function jobOf(argument: string): {
  readonly key: string;
  readonly voters: readonly string[];
  readonly atMs: number;
} {
  const [, key = '', names = '', atMs] = /^(.*?)=(.*)@(\d+)$/.exec(argument) ?? [];
  return { key, voters: [...new Set(names.split(','))].sort(), atMs: Number(atMs) };
}

/** Parses `payloadBytes,answerBytes@deadlineMs`. */
export function askOf(
  argument: string,
): Record<'payloadBytes' | 'answerBytes' | 'deadlineMs', number> {
  const [payloadBytes = 0, answerBytes = 0, deadlineMs = 0] = argument.split(/[,@]/).map(Number);
  return { payloadBytes, answerBytes, deadlineMs };
}

/** Parses `service:port=state*weight@load`. Weight and load have the defaults of `offer`. */
export function offerOf(argument: string): OfferSpec {
  const [, service = '', port, state = '', weight = 1, load = 0] =
    /^(.*):(\d+)=(\w+)(?:\*(\d+))?(?:@(\d+))?$/.exec(argument) ?? [];
  return { service, port: Number(port), state, weight: Number(weight), load: Number(load) };
}

export interface OfferSpec {
  readonly service: string;
  readonly port: number;
  /** `withdrawn`, or what its check does: `passes`, `fails` or `hangs`. */
  readonly state: string;
  readonly weight: number;
  readonly load: number;
}

/** Parses `name@ms`. */
export function timedNameOf(argument: string): readonly [name: string, ms: number] {
  const [name = '', ms] = argument.split('@');
  return [name, Number(ms)];
}

/** Parses `name`, `name=tag:value` or `name*weightTag`. */
export function ringOf(argument: string): RingSpec {
  const [, head = argument, tag, value = ''] = /^(.*?)=(.*?):(.*)$/.exec(argument) ?? [];
  const [name = '', weightTag] = head.split('*');
  return { name, where: tag === undefined ? {} : { [tag]: value }, weightTag };
}

export interface RingSpec {
  readonly name: string;
  readonly where: Tags;
  readonly weightTag?: string | undefined;
}

/** Parses `key=a*b`. */
function productOf(argument: string): readonly [key: string, a: string, b: string | undefined] {
  const at = argument.indexOf('=');
  const [a = '', b] = argument.slice(at + 1).split('*');
  return [argument.slice(0, Math.max(0, at)), a, b];
}

function textBytes(text: string): Uint8Array {
  const to = new ByteWriter();
  to.text(text);
  return to.copy();
}

/** The topic of all events in a scenario, and the name of its queries. */
export const TOPIC = 'search';
