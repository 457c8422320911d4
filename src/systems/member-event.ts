import type { MemberView, Env } from '../core/index.ts';

/** Events common to all designs. `own`: this node found out directly, not through gossip. */
export type CommonEvent =
  | {
      readonly type:
        | 'member-joined'
        /** A new instance, or a member that was dead or had left. */
        | 'member-rejoined'
        | 'member-refuted'
        | 'member-left';
      readonly member: MemberView;
    }
  | {
      readonly type: 'member-suspected' | 'member-failed';
      readonly member: MemberView;
      readonly own: boolean;
    }
  /** This node has left and stops now. */
  | { readonly type: 'departed' };

/** Ends a node that has left the cluster. */
export function stopAfterLeaving(env: Pick<Env<never, CommonEvent>, 'emit' | 'stop'>): void {
  env.emit({ type: 'departed' });
  env.stop('left');
}
