/** Events in a cluster of this build and the last release, at a high rate. */
import { test } from 'vitest';
import { expectAllEvents, MemberProcesses } from '../topics/live/member-processes.ts';
import { LAST_RELEASE } from './build.ts';
import { requireRelease } from './required-release.ts';

const processes = new MemberProcesses();
/** Some events exceed a packet, and one nearly fills a batch. */
const LOAD = {
  count: 16_000,
  bytes: 200,
  perSecond: 4000,
  large: { 1: 2000, 3000: 16_000, 3001: 16_000, 9000: 60_000, 16_000: 16_000 },
};

requireRelease();

test.for(['old-1', 'new-1'] as const)(
  'members of both versions get all events of %s in order',
  async (publisher) => {
    const releases = { 'old-1': LAST_RELEASE, 'old-2': LAST_RELEASE };
    const members = await processes.start(['old-1', 'new-1', 'old-2', 'new-2'], releases);
    await expectAllEvents(Object.values(members), await members[publisher].ask('publish', LOAD));
  },
);
