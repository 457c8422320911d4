/**
 * Checks a change of keys with the other members first: one that has another key rejects the
 * messages of this node, and this node rejects its messages.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import { KEYS_QUERY } from '../../core/transport/keyring.ts';
import { UsageError } from '../../core/index.ts';
import { listedNames } from '../../core/listed-names.ts';
import type { AgentParts } from '../api/route.ts';

type CheckedParts = Pick<AgentParts, 'cluster' | 'keys'>;

/**
 * Returns the members that did not report their keys.
 *
 * @throws UsageError BAD_KEY if another member does not have the key
 */
export async function checkUse(parts: CheckedParts, fingerprint: string): Promise<string[]> {
  const { failed, unknown } = await askMembers(parts, fingerprint, (keys) =>
    keys.includes(fingerprint),
  );
  if (failed.length === 0) return unknown;
  throw new UsageError(
    'BAD_KEY',
    `${listedNames(failed)} would be unable to decrypt this daemon's messages without the key ` +
      `${fingerprint}: add it there first with \`hearsay keys add\` (or, in a program, ` +
      'as an additional `secret`), or set `force`',
  );
}

/**
 * Returns the members that did not report their keys.
 *
 * @throws UsageError BAD_KEY if another member encrypts with the key
 */
export async function checkRemoval(parts: CheckedParts, fingerprint: string): Promise<string[]> {
  const { failed, unknown } = await askMembers(
    parts,
    fingerprint,
    ([used]) => used !== fingerprint,
  );
  if (failed.length === 0) return unknown;
  throw new UsageError(
    'BAD_KEY',
    `this daemon would reject messages from ${listedNames(failed)}, where the key ` +
      `${fingerprint} is in use: switch keys there first with \`hearsay keys use\` (or, in a ` +
      'program, by changing the first `secret`), or set `force`',
  );
}

/** @param isReady gets the fingerprints of a member's keys; the first encrypts */
async function askMembers(
  { cluster, keys }: CheckedParts,
  fingerprint: string,
  isReady: (keys: readonly unknown[]) => boolean,
): Promise<{ readonly failed: string[]; readonly unknown: string[] }> {
  const own = keys.list().find((key) => key.fingerprint === fingerprint);
  const unknown = otherMembers(cluster);
  const failed: string[] = [];
  // Without the key, or if it is in use here, the agent itself refuses or has nothing to do.
  if (own === undefined || own.used || unknown.size === 0) return { failed, unknown: [] };
  for await (const answer of cluster.query(KEYS_QUERY, undefined, { timeoutMs: ANSWER_MS_MAX })) {
    if (!Array.isArray(answer.value)) continue;
    if (unknown.delete(answer.from) && !isReady(answer.value)) failed.push(answer.from);
  }
  return { failed, unknown: [...unknown] };
}

function otherMembers(cluster: Cluster): Set<string> {
  if (cluster.phase !== 'running') return new Set();
  const names = new Set([...cluster.members].map((member) => member.name));
  names.delete(cluster.name);
  return names;
}

/** Members answer within milliseconds, unless they are cut off. */
const ANSWER_MS_MAX = 3000;
