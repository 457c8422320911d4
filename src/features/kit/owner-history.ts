import { BoundedMap, type NodeId } from '../../core/index.ts';
import type { NodeHandle } from '../../membership/api/node-handle.ts';
import type { Tags } from '../../membership/members/member-info.ts';

/** Tells the calls by key or by service whether a receiver is starting or being replaced. */
export class OwnerHistory {
  /** Names of the messages that some owner has answered. */
  readonly answered = new BoundedMap<string, true>(ITEMS_MAX);
  /** Times at which instances were first listed. */
  readonly joinedMs = new BoundedMap<NodeId, number>(ITEMS_MAX);
  /** Times at which calls found instances unreachable. */
  readonly failedMs = new BoundedMap<NodeId, number>(ITEMS_MAX);
  /** The latest members to leave or fail, by name. */
  readonly gone = new BoundedMap<string, { tags: Tags; atMs: number; hasLeft: boolean }>(ITEMS_MAX);

  constructor(node: NodeHandle) {
    const { events, platform } = node;
    events.on(['member-joined', 'member-rejoined'], ({ member }) => {
      this.joinedMs.setNewest(member.nodeId, platform.now());
    });
    events.on('joined', () => this.joinedMs.setNewest(node.last!.self.nodeId, platform.now()));
    events.on(['member-left', 'member-failed'], ({ member: { name, tags }, type }) => {
      this.gone.setNewest(name, { tags, atMs: platform.now(), hasLeft: type === 'member-left' });
    });
  }
}

/** Time that a process may take to replace another one, or to register its handlers. */
export const START_MS = 10_000;
/** More than a deploy replaces within `START_MS`, and than a program has message names. */
const ITEMS_MAX = 1024;
