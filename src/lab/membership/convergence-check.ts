/** Checks if all nodes of a trial list all others as alive. */
import type { Trial } from './trial.ts';

export function allAlive(trial: Trial): boolean {
  const checksum = trial.checksum(0);
  for (let node = 0; node < trial.size; node++) {
    if (trial.live(node) !== trial.size || trial.checksum(node) !== checksum) return false;
  }
  return notAlive(trial).size === 0;
}

/** Names of members that any node lists as suspect, dead or left. */
export function notAlive(trial: Trial): Set<string> {
  const names = new Set<string>();
  for (let node = 0; node < trial.size; node++) {
    for (const { name, status } of trial.members(node)) if (status !== 'alive') names.add(name);
  }
  return names;
}
