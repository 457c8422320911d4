/** Proofs of the entries that a node writes or restores. Without an identity there are none. */
import type { Entry, MapEntry } from './entry.ts';
import type { HearsayEnv } from '../../cluster/protocol/env.ts';
import type { MembershipView } from '../../membership/members/membership-view.ts';

export function signedEntry<E extends Entry>(entry: E, { self }: MembershipView): E {
  return self.signer?.signEntry(entry) ?? withoutProof(entry);
}

/** Signs an entry with a new stamp. Undefined if the role of this node does not allow that. */
export function adoptedEntry(entry: MapEntry, { self }: MembershipView): MapEntry | undefined {
  return self.signer === undefined
    ? withoutProof(entry)
    : self.signer.adopt(entry, self.info.nodeId);
}

/** Verifies an entry of the data directory. Adopts one that was saved without identities. */
export function restoredEntry(
  env: HearsayEnv,
  entry: MapEntry,
  view: MembershipView,
): MapEntry | undefined {
  const { signer } = view.self;
  if (signer === undefined || entry.proof === undefined) return adoptedEntry(entry, view);
  const author = signer.verify({ kind: 'entry', item: entry }, entry.proof);
  if (typeof author === 'object') {
    return { ...entry, proof: { ...entry.proof, certificate: author.certificate } };
  }
  const own = author === 'forged' ? undefined : signer.revalidate(entry, view.self.info.nodeId);
  if (own === undefined) view.refusals.reject(env, env.self, author);
  return own;
}

function withoutProof<E extends Entry>(entry: E): E {
  return entry.proof === undefined ? entry : { ...entry, proof: undefined };
}
