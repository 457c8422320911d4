/** Compares the keys of a reload with those in use, because a file can be older than a rotation. */
import { NO_ENCRYPTION } from '../core/transport/keyring.ts';
import type { Keys } from '../live/keys/keys.ts';
import { UsageError } from '../core/index.ts';
import { keyringOf } from '../live/net/secret.ts';

/**
 * @param members number of live members, including this node
 * @throws UsageError BAD_SECRET, or BAD_KEY if the keys would cut this node off
 */
export function checkReloadedKeys(secrets: readonly string[], keys: Keys, members: number): void {
  keyringOf(secrets);
  const own = keys.secrets();
  if (keys.isConfigured(secrets) || secrets.some((secret) => own.includes(secret))) return;
  if (members === 1 && own[0] === NO_ENCRYPTION.fingerprint) return; // The first key of a cluster.
  throw new UsageError(
    'BAD_KEY',
    `secret: has no key in common with this agent, which uses ${usedKey(keys)} and would be cut ` +
      'off: give the current key too, or change it with `hearsay keys`',
  );
}

/** Undefined if a restart would find the key in use. */
export function staleKeysWarning(secrets: readonly string[], keys: Keys): string | undefined {
  if (secrets.includes(keys.secrets()[0]!)) return undefined;
  const text = `the configured secret is stale, because it lacks the key in use (${usedKey(keys)})`;
  return `${text}: correct it before the next start`;
}

function usedKey(keys: Keys): string {
  return keys.list().find(({ used }) => used)!.fingerprint;
}
