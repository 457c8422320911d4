/** Changes the identity of a running node, and looks up the identities of its members. */
import type { MemberInfo } from '../members/member-info.ts';
import type { MemberTable } from '../members/member-table.ts';
import { equalBytes, UsageError } from '../../core/index.ts';
import type { MembershipEnv } from '../env.ts';
import type { ProcessSharedData } from '../process-shared-data.ts';
import { checkIdentity, type Identity } from './trust.ts';
import type { Grant } from './certificate.ts';
import type { Gate } from './gate.ts';
import { Signer } from './signer.ts';

interface SigningNode {
  readonly roster: MemberTable;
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
    throw new UsageError('BAD_IDENTITY', 'identity: this node started without one: restart it');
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
export function memberGrant({ roster, self }: SigningNode, name: string): Grant | undefined {
  const slot = roster.slot(name);
  const proof =
    slot < 0 || roster.status(slot) === 'evicted' ? undefined : roster.info(slot)?.proof;
  const author = proof && self.signer?.authorOf(proof.certificate);
  return typeof author === 'object' ? author : undefined;
}
