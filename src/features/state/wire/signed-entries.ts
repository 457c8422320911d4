/** Proofs of entries, which members pass on for the writer. Without an identity there are none. */
import { equalBytes, type NodeId } from '../../../core/index.ts';
import { decodePresented } from '../../../membership/trust/certificate.ts';
import type { IdentityFault } from '../../../membership/trust/identity-faults.ts';
import type { Signer } from '../../../membership/identity/signer.ts';
import { ownsNodeId } from '../../../membership/identity/statements.ts';
import type { ItemStatement, ProofOf } from '../../../membership/identity/statements.ts';
import { endFault } from '../../../membership/trust/trust.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { writeEntry } from './codec.ts';
import type { Entry, MapEntry } from '../entries/entry.ts';
import type { AnyStateMessage } from './env.ts';
import { STAMP_AHEAD_MS_MAX } from '../entries/hybrid-clock.ts';
import { permits } from '../../../membership/trust/rights.ts';

export function entryStatement(entry: Entry): ItemStatement {
  return {
    kind: 'entry',
    proof: entry.proof,
    write: (to) => writeEntry({ ...entry, ageMs: 0 }, to),
    isAuthor: (name) => ownsNodeId(name, entry.type === 'map' ? entry.stamp.by : entry.owner),
    rightsFault(author) {
      if (entry.type === 'state') {
        // A node takes part in an adapter by a key of its state.
        const isAllowed = entry.value === undefined || permits(author.role, 'adapters', entry.key);
        return isAllowed ? undefined : 'role';
      }
      if (!permits(author.role, 'write', entry.key)) return 'role';
      // A map entry outlives the certificate of its writer, so the time of the write counts.
      const isLate = entry.stamp.wallMs > author.notAfterMs + STAMP_AHEAD_MS_MAX;
      return isLate ? endFault(author) : undefined;
    },
    mayBeOld: () => true,
  };
}

export function withEntryProofs(
  message: AnyStateMessage,
  proofOf: ProofOf,
): AnyStateMessage | undefined {
  const proven = (entry: Entry): Entry[] => {
    const proof = proofOf(entryStatement(entry));
    return typeof proof === 'string' ? [] : [{ ...entry, proof }];
  };
  if ('entries' in message) return { ...message, entries: message.entries.flatMap(proven) };
  if ('items' in message) {
    const items = message.items.flatMap((item) =>
      proven(item.entry).map((entry) => ({ ...item, entry })),
    );
    return { ...message, items };
  }
  if (!('entry' in message)) return message;
  const [entry] = proven(message.entry);
  return entry && { ...message, entry };
}

export function signedEntry<E extends Entry>(entry: E, signer: Signer | undefined): E {
  const proof = signer?.sign(entryStatement(entry));
  return proof === entry.proof ? entry : { ...entry, proof };
}

/** Makes this node the writer of an entry. Undefined if its role does not allow that. */
export function adoptedEntry(entry: MapEntry, { self }: FeatureView): MapEntry | undefined {
  const { signer } = self;
  if (signer === undefined) return signedEntry(entry, signer);
  if (!permits(signer.grant.role, 'write', entry.key)) return undefined;
  const by = ownsNodeId(signer.grant.name, entry.stamp.by) ? entry.stamp.by : self.info.nodeId;
  return signedEntry({ ...entry, stamp: { ...entry.stamp, by } }, signer);
}

/**
 * Verifies an entry of the data directory. Adopts one that was saved without identities. Returns
 * the reason if this node may not use it.
 */
export function restoredEntry(
  entry: MapEntry,
  view: FeatureView,
): MapEntry | IdentityFault | 'unsigned' {
  const { info, signer } = view.self;
  if (signer === undefined || entry.proof === undefined) {
    return adoptedEntry(entry, view) ?? 'unsigned';
  }
  const author = signer.verify(entryStatement(entry), entry.proof);
  if (typeof author === 'object') {
    return { ...entry, proof: { ...entry.proof, certificate: author.certificate } };
  }
  return author === 'forged' ? author : (revalidatedEntry(entry, signer, info.nodeId) ?? author);
}

/**
 * Checks an entry that was stored under other trust. Signs it again if this node wrote it.
 * Returns undefined if it must be removed.
 */
export function revalidatedEntry<E extends Entry>(
  entry: E,
  signer: Signer,
  self: NodeId,
): E | undefined {
  const statement = entryStatement(entry);
  if (signer.stillAccepts(statement)) return entry;
  const { grant } = signer;
  const { publicKey } = (entry.proof && decodePresented(entry.proof.certificate)) ?? {};
  const isOwnState = entry.type === 'state' && entry.owner === self;
  // Another key of this name may have been stolen.
  const isOwn =
    isOwnState || (equalBytes(publicKey, grant.publicKey) && statement.isAuthor(grant.name));
  return isOwn && !statement.rightsFault?.(grant) ? signedEntry(entry, signer) : undefined;
}
