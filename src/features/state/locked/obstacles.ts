/** Says what the lock leader waits for before holders can use the map, and the way out. */
import { listedNames } from '../../../core/listed-names.ts';
import { OBSTACLE_NAMES_MAX, type CopyObstacle } from '../../kit/copy-record.ts';

export function obstacleOf(type: CopyObstacle['type'], names: readonly string[]): CopyObstacle {
  return { type, names: listedNames(names).slice(0, OBSTACLE_NAMES_MAX).toWellFormed() };
}

export function obstacleText({ names, type }: CopyObstacle): string {
  return TEXTS[type].replace('…', () => names);
}

const ACCEPT_LOSS =
  'restart all processes with HEARSAY_START_ALONE_AFTER=1, and remove it again afterwards';
const TEXTS: Readonly<Record<CopyObstacle['type'], string>> = {
  copy:
    'the last writes under locks are on …, which the lock leader cannot reach: repair the ' +
    `network or restart one of those. To go on without these writes, ${ACCEPT_LOSS}`,
  disk:
    'the last writes under locks are in the data directory …: start a process with any one of ' +
    `those. One that was emptied no longer counts. To go on without these writes, ${ACCEPT_LOSS}`,
  member: 'the lock leader is still copying the map from …: wait, and check that they respond',
  room:
    'the lock leader … cannot store the writes of earlier holders: delete keys or raise its ' +
    'limits in `tuning`, and check its clock',
  backup:
    'the lock leader needs a copy of each write on another member, and … cannot confirm one: ' +
    `check the network, and that their maps and disks have room. To go on alone, ${ACCEPT_LOSS}`,
};
