/** What the classes of this folder share, and their common timing. */
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { LockRoles } from '../../kit/lock-cover.ts';
import type { StateReplica } from '../store/state-replica.ts';
import type { OwnDisk } from './own-disk.ts';
import type { Pulls } from './pulls.ts';

export interface LockedParts {
  readonly view: FeatureView;
  readonly channels: Channels;
  readonly replica: StateReplica;
  readonly disk: OwnDisk;
  readonly pulls: Pulls;
  readonly locks: () => LockRoles;
}
