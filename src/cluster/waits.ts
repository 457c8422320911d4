/** Says what the program's use of the map and of locks is waiting for, and the way out. */
import { locksFeature } from '../features/locks/index.ts';
import { obstacleOf } from '../features/locks/obstacle.ts';
import { cutOffText, mapDoubtText } from '../features/state/api/map-doubt-text.ts';
import { obstacleText } from '../features/state/locked/obstacles.ts';
import type { HearsayProtocol } from './protocol/protocol.ts';
import type { Trouble } from './trouble-causes.ts';

export function waitsOf(protocol: HearsayProtocol): Trouble[] {
  const locks = protocol.feature(locksFeature);
  const map = mapWaitOf(protocol) ?? lockedMapWaitOf(protocol);
  const waits: Trouble[] = map === undefined ? [] : [{ cause: 'map', why: map }];
  if (locks.state !== 'blocked' || locks.calls.size === locks.calls.held) return waits;
  const why = `no lock or job can be granted: ${obstacleOf(locks, protocol.self.address)}`;
  return [...waits, { cause: 'locks', why }];
}

/** Undefined unless the lock leader has told this node what it's waiting for. */
export function lockedMapWaitOf({ data }: HearsayProtocol): string | undefined {
  const obstacle = data.findLocks()?.copyNews?.obstacle;
  return obstacle && LOCKED_MAP_WAIT + obstacleText(obstacle);
}

function mapWaitOf({ data }: HearsayProtocol): string | undefined {
  const { refusedReads, replicaWaits } = data;
  if (refusedReads !== undefined) return `the map cannot be read: ${mapDoubtText(refusedReads)}`;
  if (replicaWaits.size === 0 || replicaWaits.unreached.length === 0) return undefined;
  return `writes cannot be confirmed: ${cutOffText(replicaWaits.unreached)}`;
}

/** The start of each such text. */
export const LOCKED_MAP_WAIT = 'holders cannot use the map, because ';
