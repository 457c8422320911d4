import type { LockRunKind } from '../../../src/lab/locks/lock-search.ts';
import type { Mutation } from '../mutations.ts';

export interface LockMutation extends Mutation {
  /** Kind of run that finds it soonest. */
  readonly kind: LockRunKind;
  /** Set if it shows only beside the code of release 0.2.0, which `hearsay sim locks` lacks. */
  readonly needsOldRelease?: true;
}
