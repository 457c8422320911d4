/** Bugs in the rules for bursts. Rules that no checker sees have tests in `dissemination/`. */
import type { Mutation } from './mutate.ts';

export const BURST_MUTATIONS: readonly Mutation[] = [
  {
    id: 'burst-drops-failures',
    what: 'failures are dropped like routine updates',
    file: 'membership/broadcasts/spread.ts',
    text: 'isUrgent(before, update)',
    instead: 'false',
  },
  {
    id: 'burst-without-push-pull',
    what: 'dropped updates start no push-pull',
    file: 'membership/broadcasts/spread.ts',
    text: 'list.bursts?.noteBurst(env);',
    instead: '{}',
  },
  {
    id: 'short-verdict-stored',
    what: 'a verdict without tags replaces an older version of the member',
    file: 'membership/swim/incoming-update.ts',
    text: 'isSameVersion(known, info) || !isShortVerdict(update)',
    instead: 'true',
  },
  {
    id: 'invited-node-leaves-silently',
    what: 'a node that is listed already leaves during its join without telling the seed',
    file: 'membership/joining/lifecycle.ts',
    text: 'this.withdraw(env);',
    instead: '{}',
  },
].map((mutation) => ({ ...mutation, faults: 'bursts' }));
