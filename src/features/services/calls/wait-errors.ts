/** The errors of a call that has run out of time. Each only gives advice that would help. */
import { HearsayError, UsageError } from '../../../core/index.ts';
import { printable } from '../../../core/printable.ts';
import type { TimeLimit } from '../../kit/time-limit.ts';
import type { Declines } from './declines.ts';
import type { Candidate } from './instance-order.ts';
import type { Supply } from './supply.ts';

export function noInstanceError({ service, whyEmpty }: Supply): HearsayError {
  return new UsageError('NO_SUCH_MEMBER', `service "${service}": ${whyEmpty}`);
}

export function noTurnError(
  wait: { readonly service: string; readonly owner: string | undefined; readonly ms: number },
  candidates: readonly Candidate[],
  now: number,
): HearsayError {
  const { ms, owner, service } = wait;
  const groups = [...Map.groupBy(candidates, (each) => stateOf(each, now - ms, now))].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  const found = groups.map(([state, { length }]) => `${length} ${state}`).join(', ');
  const who = owner === undefined ? 'no instance was' : `the key's instance, on ${owner}, wasn't`;
  const text = `${who} free within ${Math.round(ms)} ms (${found}), so no handler ran`;
  const [state, [{ obstacle }]] = groups[0] as [keyof typeof ADVICE, [Candidate]];
  const isBlocked = state === 'blocked' && typeof obstacle === 'object';
  const advice = ADVICE[state] + (isBlocked ? `, "${obstacle.waitsFor}"` : '');
  return new HearsayError('QUEUE_FULL', `service "${service}": ${text}: ${advice}`);
}

export function declinedError(service: string, { last }: Declines, ms: number): HearsayError {
  const { member, ...cause } = last;
  const why = `${member} declined it${cause.message && `: ${printable(cause.message)}`}`;
  const text = `no instance accepted the call within ${Math.round(ms)} ms; ${why}`;
  return new HearsayError('QUEUE_FULL', `service "${service}": ${text}`, { cause });
}

export function behindKeyError(service: string, ms: number, { type }: TimeLimit): HearsayError {
  const text = `earlier calls with its key were still open after ${Math.round(ms)} ms`;
  const advice = `send fewer at a time, or raise ${LIMITS[type]}`;
  return new HearsayError(
    'QUEUE_FULL',
    `service "${service}": ${text}, so no handler ran: ${advice}`,
  );
}

export function ownKeyError(service: string): HearsayError {
  const text = 'with `onePerKey`, a handler that calls it with its own key would wait for itself';
  return new UsageError('BAD_OPTION', `service "${service}": ${text}: use another key, or none`);
}

/** Names the limit that a running call has reached. Undefined if that is its own `timeoutMs`. */
export function limitError(
  service: string,
  member: string,
  limit: TimeLimit,
): HearsayError | undefined {
  const { idleMs, isReaderBusy, type } = limit;
  if (type === 'total') return undefined;
  const idle = isReaderBusy ? 'the loop asked for no item' : `${member} sent no item`;
  const text =
    type === 'idle'
      ? `${idle} for ${idleMs} ms (\`idleMs\`)`
      : 'no reply by the deadline of the handler whose `signal` this call got';
  return new HearsayError('SEND_TIMEOUT', `service "${service}": ${text}; it may have run`);
}

/** @param startMs earlier answers say nothing about this wait */
function stateOf(candidate: Candidate, startMs: number, now: number): keyof typeof ADVICE {
  const { busyMs, obstacle, question, restUntilMs } = candidate;
  if (question === 'overdue') return 'unresponsive';
  if (obstacle !== undefined && busyMs >= startMs) return obstacle === 'hung' ? 'hung' : 'blocked';
  return now < restUntilMs ? 'failing' : 'busy';
}

const LIMITS = { total: '`timeoutMs`', idle: '`idleMs`', parent: "the outer call's limit" };
const ADVICE = {
  busy: 'add instances, or raise `concurrency` if their machines have capacity to spare',
  blocked: 'add instances of the service that the handlers are waiting for',
  hung: 'handlers keep their slots after a timeout, so pass their `signal` on, and restart them',
  failing: 'the handlers keep throwing or timing out, so fix them, or raise `timeoutMs`',
  unresponsive: 'run `hearsay status` to check their members',
};
