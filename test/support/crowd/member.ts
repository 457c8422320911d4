/** The members that a crowd plays, and what a typical fleet looks like. */
import { createHash } from 'node:crypto';
import type { Tags } from '../../../src/membership/members/member-info.ts';

export interface Profile {
  name: string;
  tags: Tags;
  /** Names of the services that it offers. */
  services: readonly string[];
}

export interface CrowdMember extends Profile {
  readonly address: string;
  readonly streams: 'yes' | 'unknown';
  nodeId: string;
  /** Start time in ms since 1970. */
  generation: number;
  incarnation: number;
  /** False after it has failed or left. It then ignores all messages. */
  isUp: boolean;
}

/** Zones hold 40, 30 and 30 % of the members. Roles are spread evenly over the zones. */
export function typicalProfile(index: number): Profile {
  const role = ROLES[(index + Math.floor(index / 10)) % 10]!;
  const zone = `eu-west-1${'acbacbacba'[index % 10]}`;
  const id = `i-${createHash('sha256').update(String(index)).digest('hex').slice(0, 12)}`;
  const tags = { id, role, version: '2.14.0', zone };
  return { name: `${role}-${index}`, tags, services: [role] };
}

const ROLES = ['web', 'web', 'api', 'worker', 'api', 'web', 'search', 'worker', 'web', 'api'];
