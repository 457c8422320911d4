import type { Address } from '../../core/index.ts';
import type { NodeInstance } from '../node-instance.ts';
import type { Platform } from '../platform.ts';

/** A silent seed may be a busy member with the data, or the address of a machine that has gone. */
export function checkSilentSeeds(platform: Platform, instance: NodeInstance): void {
  if (platform.isListening === undefined) return;
  const check = async (seed: Address): Promise<void> => {
    const isListening = await platform.isListening?.(seed);
    if (instance.phase !== 'running') return;
    instance.command('join', (protocol, env) => {
      if (!isListening) protocol.handleAbsentSeed(env, seed);
      else if (platform.waitsForBusySeeds) protocol.noteBusySeed(seed);
    });
  };
  const cancel = platform.after(REPLY_MS, () => {
    for (const seed of instance.protocol.silentSeeds.slice(0, CHECKS_MAX)) void check(seed);
  });
  void instance.synced.then(cancel);
}

/** Returns a warning if one of these seeds runs, although the join has ended without its reply. */
export async function busySeedText(
  platform: Platform,
  seeds: readonly Address[],
): Promise<string | undefined> {
  const checks = seeds.slice(0, CHECKS_MAX).map(async (seed) => platform.isListening?.(seed));
  const busy = seeds[(await Promise.all(checks)).indexOf(true)];
  return (
    busy &&
    `joined without the state and the map of ${busy}, which runs but does not answer: ` +
      'keys may be missing until some seconds after it does, so do not write defaults for them'
  );
}

/** Most seeds reply sooner, and need no check. */
const REPLY_MS = 50;
/** As many as one round of join requests has. */
const CHECKS_MAX = 64;
