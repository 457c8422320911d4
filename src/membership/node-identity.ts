/** Changes the identity of a running node, and looks up the identities of its members. */
import { type MemberInfo, NO_ACCUSERS } from './members/member-info.ts';
import { equalBytes, UsageError } from '../core/index.ts';
import type { MembershipEnv } from './contract/env.ts';
import type { ProcessSharedData } from './contract/process-shared-data.ts';
import { checkIdentity, type Identity } from './trust/trust.ts';
import type { Grant } from './trust/certificate.ts';
import type { Gate } from './identity/gate.ts';
import { Signer } from './identity/signer.ts';
import { memberStatement } from './identity/member-statements.ts';
import type { MembershipView } from './swim/membership-view.ts';
import type { FeatureView, MembershipQueries } from './list/feature-view.ts';
import { permits, type Right } from './trust/rights.ts';

interface SigningNode {
  readonly self: {
    readonly name: string;
    readonly info: MemberInfo;
    signer: Signer | undefined;
    changeInfo(changes: Record<string, never>): void;
  };
  announceChange(env: MembershipEnv): void;
}

/** Broadcasts the certificate if it is new. @throws UsageError BAD_IDENTITY */
export function replaceSigner(
  env: MembershipEnv,
  node: SigningNode,
  gate: Gate | undefined,
  identity: Identity,
  shared: ProcessSharedData,
): Signer {
  if (gate === undefined) {
    throw new UsageError(
      'BAD_IDENTITY',
      'identity: this node started without an identity: restart it to add one',
    );
  }
  const { self } = node;
  checkIdentity(identity, self.name, env.wallMs);
  const signer = new Signer(identity, self.name, shared);
  self.signer = signer;
  if (!equalBytes(signer.certificate, self.info.proof?.certificate)) {
    gate.introduce(env);
    self.changeInfo({});
    node.announceChange(env);
  }
  return signer;
}

/** The proof of an evicted member is that of the evicting one, so it has no grant. */
export function memberGrant({ roster, self }: MembershipQueries, name: string): Grant | undefined {
  const slot = roster.slot(name);
  const proof =
    slot < 0 || roster.status(slot) === 'evicted' ? undefined : roster.info(slot)?.proof;
  const author = proof && self.signer?.authorOf(proof.certificate);
  return typeof author === 'object' ? author : undefined;
}

/** True if the role of a member, which may be this node, allows this. Always without identities. */
export function isPermitted(
  node: MembershipQueries,
  member: string,
  right: Right,
  name: string,
): boolean {
  const { self } = node;
  if (self.signer === undefined) return true;
  const grant = member === self.name ? self.signer.grant : memberGrant(node, member);
  return grant !== undefined && permits(grant.role, right, name);
}

/** Like `isPermitted`, for a received message. Counts and reports a refusal. */
export function acceptsSender(
  env: MembershipEnv,
  node: FeatureView,
  sender: MemberInfo,
  right: Right,
  name: string,
): boolean {
  if (isPermitted(node, sender.name, right, name)) return true;
  node.refusals.reject(env, sender.peer, 'role');
  return false;
}

/**
 * Evicts members after a change of trust, in this view only. They get no tombstone, because their
 * updates are refused anyway, and they may return when they are trusted again. Returns the names of
 * those that were live.
 */
export function removeUntrustedMembers(
  env: MembershipEnv,
  view: MembershipView,
  signer: Signer,
): string[] {
  const { config, roster, selfSlot, tombstones } = view;
  const ageMs = config.tombstoneMs + 1;
  const names: string[] = [];
  for (const slot of roster.slots()) {
    const info = roster.info(slot)!;
    const status = roster.status(slot);
    if (slot === selfSlot || signer.stillAccepts(memberStatement(info, status))) continue;
    const update = { info, status: 'evicted', accusers: NO_ACCUSERS, ageMs } as const;
    if (roster.isLive(slot)) {
      names.push(info.name);
      view.applyUpdate(env, update, { from: env.self, broadcast: false });
    } else tombstones.backdate(slot, env.now - ageMs);
  }
  view.expireTombstones(env);
  return names;
}
