/** Maps nodeIds of known instances to member names, because entries name their owner by nodeId. */
import type { MemberInfo } from '../../../membership/members/member-info.ts';
import type { NodeId } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';

export class OwnerNames {
  readonly #view: FeatureView;
  /** Names of the other members, in any status. */
  readonly #names = new Map<NodeId, string>();

  constructor(view: FeatureView) {
    this.#view = view;
    for (const slot of view.roster.slots()) this.add(view.roster.info(slot) as MemberInfo);
  }

  /** Undefined: the owner is not a known member. */
  nameOf(nodeId: NodeId): string | undefined {
    const { self } = this.#view;
    return nodeId === self.info.nodeId ? self.name : this.#names.get(nodeId);
  }

  /** The member with the name of this owner, perhaps in a newer instance. */
  infoOf(nodeId: NodeId): MemberInfo | undefined {
    const { roster } = this.#view;
    return roster.info(roster.slot(this.nameOf(nodeId) ?? ''));
  }

  /** The latest known instance of a member. */
  nodeIdOf(name: string): NodeId | undefined {
    const { roster, self } = this.#view;
    if (name === self.name) return self.info.nodeId;
    return roster.info(roster.slot(name))?.nodeId;
  }

  add({ name, nodeId }: Pick<MemberInfo, 'name' | 'nodeId'>): void {
    if (nodeId !== this.#view.self.info.nodeId) this.#names.set(nodeId, name);
  }

  delete(nodeId: NodeId): void {
    this.#names.delete(nodeId);
  }

  clear(): void {
    this.#names.clear();
  }
}
