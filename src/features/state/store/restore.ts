/**
 * Decides which stored entries a node uses: at its start, and after a change of role or trust.
 *
 * Only a revocation removes a value of the map. Other entries that the node does not accept are set
 * aside, see `EntryLog`. Limits do not apply to what a node has saved.
 */
import type { LogRecord } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { MapEntry } from '../entries/entry.ts';
import type { StateEnv } from '../wire/env.ts';
import { encodeDropped, loadState, type SavedState } from '../wire/saved-entries.ts';
import { restoredEntry, revalidatedEntry, signedEntry } from '../wire/signed-entries.ts';
import type { StateReplica } from './state-replica.ts';
import { isPermitted } from '../../../membership/node-identity.ts';

/**
 * Restores the entries that this node saved before a restart. Returns true if its map was settled.
 *
 * @param absentMs time since this node last ran
 */
export function restoreEntries(
  env: StateEnv,
  view: FeatureView,
  replica: StateReplica,
  records: readonly LogRecord[],
  absentMs: number,
): boolean {
  const { completeness, log, ownNodeId: owner, table } = replica;
  const { tombstoneMs } = view.config;
  const saved = loadState(records, env.wallMs);
  log.readClock(env);
  for (const entry of acceptedEntries(env, view, replica, saved)) replica.restoreEntry(env, entry);
  completeness.restore(saved.mapStatus, absentMs > tombstoneMs, table.map.rows.values());
  completeness.saveStatus(env);
  // The new instance counts its versions from 1, and needs no tombstones of the previous one.
  for (const entry of saved.state) {
    if (entry.value === undefined) continue;
    // The key of an adapter only announces an instance, and members would refuse it now.
    if (!isPermitted(view, view.self.name, 'adapters', entry.key)) continue;
    const content = saved.contentOf(entry);
    if (content !== undefined) table.contents.put(content, env.now);
    const ownEntry = { ...entry, owner, version: ++replica.version };
    replica.restoreEntry(env, signedEntry(ownEntry, view.self.signer));
  }
  for (const entry of saved.lost) {
    if (entry.type === 'state' && isPermitted(view, view.self.name, 'adapters', entry.key))
      replica.lostState.entries.set(entry.key, { ...entry, owner, version: ++replica.version });
  }
  if (saved.lost.length > 0) env.emit({ type: 'values-lost', entries: saved.lost });
  replica.staleAtMs = env.now + tombstoneMs - absentMs;
  log.reportUnused(env);
  return saved.isSettled ?? saved.map.length > 0;
}

/**
 * Takes out the entries that new members would refuse after a change of identity, and brings back
 * those that are accepted now. Returns the number of values that it has taken out of the map.
 */
export function revalidateEntries(env: StateEnv, view: FeatureView, replica: StateReplica): number {
  const { log, table } = replica;
  const signer = view.self.signer!;
  const aside = loadState([...log.aside.values()].flat(), env.wallMs);
  log.aside.clear();
  let removed = 0;
  for (const row of table.rows()) {
    const { entry } = row;
    const valid = revalidatedEntry(entry, signer, replica.ownNodeId);
    if (valid === entry) continue;
    if (valid !== undefined) replica.replaceEntry(env, valid);
    else if (entry.type === 'state') replica.dropRow(env, row);
    else {
      if (entry.value !== undefined) removed++;
      const isRevoked = signer.authorOf(entry.proof!.certificate) === 'revoked';
      if (isRevoked) env.save(encodeDropped(entry.key));
      else log.setRowAside(row, 'untrusted');
      replica.dropRow(env, row);
    }
  }
  for (const entry of acceptedEntries(env, view, replica, aside)) {
    const result = replica.applyEntry(env, entry, { from: env.self, shouldBroadcast: true });
    if (result !== 'new' && result !== 'old') log.setAside(env, entry, aside.contentOf(entry));
  }
  table.contents.trim();
  log.reportUnused(env);
  return removed;
}

/**
 * Yields the saved map entries that this node may use, with their large values in memory. When the
 * caller has stored them, it saves the removals and the new signatures.
 */
function* acceptedEntries(
  env: StateEnv,
  view: FeatureView,
  replica: StateReplica,
  saved: SavedState,
): Generator<MapEntry> {
  const { log, table } = replica;
  const changedKeys = new Set<string>();
  for (const entry of saved.map) {
    const content = saved.contentOf(entry);
    const result = restoredEntry(entry, view);
    if (typeof result === 'object') {
      if (entry.proof && !result.proof) log.unusedProofs.set(result, entry.proof);
      if (result.proof && result.proof.signature !== entry.proof?.signature) {
        changedKeys.add(entry.key);
      }
      if (content !== undefined) table.contents.put(content, env.now);
      yield result;
      continue;
    }
    if (result === 'forged') view.refusals.reject(env, env.self, result);
    if (entry.value !== undefined) {
      log.countUnused(result === 'revoked' || result === 'unsigned' ? result : 'untrusted');
    }
    if (result === 'revoked') {
      env.save(encodeDropped(entry.key));
      // The key may also have an entry of another writer.
      changedKeys.add(entry.key);
    } else if (entry.ageMs <= view.config.tombstoneMs) log.setAside(env, entry, content);
  }
  for (const key of changedKeys) log.saveAgain(env, key);
}
