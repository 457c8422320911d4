/** Planted bugs of deploys. `sim search --faults application` finds them. */
import type { Mutation } from './mutate.ts';

export const APPLICATION_MUTATIONS: readonly Mutation[] = [
  {
    id: 'old-only-by-greeting',
    what: 'a newcomer takes all events for new that its greeting has not named',
    checker: 'old-event',
    file: 'features/topics/start/start-finder.ts',
    text: 'const { ageMs, oldTo, unsureTo } = start;',
    instead: 'const { ageMs, unsureTo } = start, oldTo = 0;',
  },
  {
    id: 'last-events-not-handed-over',
    what: 'a publisher leaves although no member that stays has its last events',
    checker: 'lost-event',
    file: 'features/topics/event-hand-over.ts',
    text: 'origin.markUnshared();',
    instead: 'origin.sharedTo = origin.last;',
  },
  {
    id: 'synced-beside-missing',
    what: '`synced` resolves although the process with the map is missing',
    checker: 'synced',
    file: 'membership/discovery/candidates.ts',
    text: 'missing : twin), isEarlier }',
    instead: 'missing : twin), isEarlier: false }',
  },
  {
    id: 'missing-not-unconfirmed',
    what: 'an invalidation passes as complete although a running process is missing',
    checker: 'stale-value',
    file: 'features/cache/protocol.ts',
    text: 'return this.#view.candidates?.missing ?? [];',
    instead: 'return [];',
  },
];
