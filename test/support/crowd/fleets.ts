/** Four situations that an operator should be able to tell apart, for 5 to 10,000 members. */
import { Xoshiro128 } from '../../../src/core/index.ts';
import type { Crowd, CrowdOptions } from './crowd.ts';
import type { CrowdMember } from './member.ts';

export interface Fleet extends CrowdOptions {
  /** Call it once the real nodes have joined. */
  play(crowd: Crowd): Promise<void>;
}

const LOST_ZONE = { zone: 'eu-west-1c' };
const NEW_VERSION = { version: '2.15.0' };

export const FLEETS: Readonly<Record<FleetName, Fleet>> = {
  /** 30 % of the members fail, including every instance of `billing` (12 at most). */
  'lost-zone': {
    profile: ({ tags, services }, index) =>
      tags['zone'] === LOST_ZONE.zone && index < 40 ? { services: [...services, 'billing'] } : {},
    play: (crowd) => crowd.fail(crowd.where(LOST_ZONE)),
  },
  /** 40 % are upgraded, and four in five of those crash. */
  'bad-version': {
    async play(crowd) {
      const upgraded = await upgrade(crowd, 0.4);
      await crowd.fail(upgraded.filter((_, i) => i % 5 < 4));
    },
  },
  /** `worker-3` crashes ten times, and is running again. */
  'crash-loop': {
    async play(crowd) {
      const worker = crowd.where({ role: 'worker' }).slice(0, 1);
      for (let i = 0; i < 10; i++) {
        await crowd.fail(worker);
        await crowd.restart(worker);
      }
    },
  },
  /** Half of the members have left cleanly and returned with a new version. */
  rollout: {
    play: async (crowd) => void (await upgrade(crowd, 0.5)),
  },
};

export type FleetName = 'lost-zone' | 'bad-version' | 'crash-loop' | 'rollout';

/** Picks the same members in every run, regardless of their tags. */
async function upgrade(crowd: Crowd, share: number): Promise<CrowdMember[]> {
  const random = new Xoshiro128(0, 'upgrade');
  const rest = crowd.members.slice(1);
  const length = Math.floor(share * crowd.members.length);
  const members = Array.from({ length }, () => rest.splice(random.below(rest.length), 1)[0]!);
  await crowd.leave(members);
  await crowd.restart(members, NEW_VERSION);
  return members;
}
