import { UsageError } from '../../core/index.ts';
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../sim/scenario/scenario.ts';
import { statusChangeOf, type DesignEvent } from '../designs/status-change.ts';

/**
 * The lab follows member lists by events that name an instance, but the types of a design demand
 * none. The returned function throws after the run if lists have changed without such events.
 */
export function watchMeasurable(run: ObservedRun, { design, start }: Scenario): () => void {
  let hasEvents = false;
  run.on((_host, event) => {
    const change = hasEvents ? undefined : statusChangeOf(event as DesignEvent);
    if (change !== undefined) hasEvents = run.hosts.some(({ self }) => self === change.peer);
  });
  return () => {
    const hasChanged = ({ name, protocol }: ObservedRun['hosts'][number]): boolean =>
      [...protocol.members()].some(
        (one) => one.name !== name && (start !== 'converged' || one.status !== 'alive'),
      );
    if (hasEvents || !run.hosts.some((host) => host.isUp && hasChanged(host))) return;
    throw new UsageError(
      'BAD_OPTION',
      `design: the member lists of ${design} cannot be measured. Emit member-joined, ` +
        "member-suspected and member-failed, with the member's `env.self` as `member.peer`, " +
        'or write the protocol as a file for --design',
    );
  };
}
