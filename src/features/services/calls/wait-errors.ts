/** The errors of a call that has got no turn. Each only gives advice that would help. */
import { HearsayError, UsageError } from '../../../core/index.ts';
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

/** @param startMs earlier answers say nothing about this wait */
function stateOf(candidate: Candidate, startMs: number, now: number): keyof typeof ADVICE {
  const { busyMs, obstacle, question, restUntilMs } = candidate;
  if (question === 'overdue') return 'unresponsive';
  if (obstacle !== undefined && busyMs >= startMs) return obstacle === 'hung' ? 'hung' : 'blocked';
  return now < restUntilMs ? 'failing' : 'busy';
}

const ADVICE = {
  busy: 'add instances, or raise `concurrency` if their machines have capacity to spare',
  blocked: 'add instances of the service that the handlers are waiting for',
  hung: 'handlers keep their slots after a timeout, so pass their `signal` on, and restart them',
  failing: 'the handlers keep throwing or timing out, so fix them, or raise `timeoutMs`',
  unresponsive: 'run `hearsay status` to check their members',
};
