/** Planted bugs of locks: each drops one rule. The search in locks must find each of them. */
import { ELECTION_MUTATIONS } from './locks/election.ts';
import { FOUNDING_MUTATIONS } from './locks/founding.ts';
import { GRANT_MUTATIONS } from './locks/grant.ts';
import { REFEREE_MUTATIONS } from './locks/referee.ts';
import { UPGRADE_MUTATIONS } from './locks/upgrade.ts';

/** Ten times the seeds that the rarest bug takes on average. */
export const LOCK_SEEDS_MAX = 2000;

export const LOCK_MUTATIONS = [
  ...ELECTION_MUTATIONS,
  ...FOUNDING_MUTATIONS,
  ...GRANT_MUTATIONS,
  ...REFEREE_MUTATIONS,
  ...UPGRADE_MUTATIONS,
];
