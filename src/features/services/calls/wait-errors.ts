/** The errors of a call that has got no turn. Each only gives advice that would help. */
import { HearsayError, UsageError } from '../../../core/index.ts';
import { groupBy } from '../../../core/group-by.ts';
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
  const groups = [...groupBy(candidates, (each) => stateOf(each, now))].sort(
    ([, a], [, b]) => b.length - a.length,
  );
  const found = groups.map(([state, { length }]) => `${length} ${state}`).join(', ');
  const who = owner === undefined ? 'no instance was' : `the key's instance, on ${owner}, wasn't`;
  const text = `${who} free within ${Math.round(ms)} ms (${found}), so no handler ran`;
  const advice = ADVICE[groups[0]![0]];
  return new HearsayError('QUEUE_FULL', `service "${service}": ${text}: ${advice}`);
}

function stateOf({ obstacle, question, restUntilMs }: Candidate, now: number): keyof typeof ADVICE {
  if (question === 'overdue') return 'unresponsive';
  return obstacle ?? (now < restUntilMs ? 'failing' : 'busy');
}

const ADVICE = {
  busy: 'add instances, or raise `concurrency` if their machines have capacity to spare',
  blocked: 'the handlers are waiting for another service, so add instances of that one',
  hung: 'handlers keep their slots after a timeout, so pass their `signal` on, and restart them',
  failing: 'the handlers keep failing, so check their logs',
  unresponsive: 'run `hearsay status` to check their members',
};
