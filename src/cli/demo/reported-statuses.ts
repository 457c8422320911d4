import type { AgentEvent } from '../../agent/client/messages.ts';
import type { NodeId, Status } from '../../core/index.ts';

/** Status of a member as another node sees it. */
export interface ReportedStatus {
  readonly status: Status;
  readonly nodeId: NodeId;
}

/** Statuses that each node (observer) reports of each other node (subject), from their events. */
export class ReportedStatuses {
  readonly #views = new Map<string, Map<string, ReportedStatus>>();

  applyEvent(observer: string, event: AgentEvent): void {
    if (event.type === 'snapshot') {
      this.#views.set(observer, new Map(event.members.map((member) => [member.name, member])));
    } else if ('member' in event) {
      this.#views.get(observer)?.set(event.member.name, event.member);
    }
  }

  /** Called when the observer's process has ended. */
  forget(observer: string): void {
    this.#views.delete(observer);
  }

  find(observer: string, subject: string): ReportedStatus | undefined {
    return this.#views.get(observer)?.get(subject);
  }

  /** Number of observers that report this status for this instance of the subject. */
  count(observers: Iterable<string>, subject: string, nodeId: NodeId, status: Status): number {
    let count = 0;
    for (const observer of observers) {
      const reported = this.find(observer, subject);
      if (reported?.nodeId === nodeId && reported.status === status) count++;
    }
    return count;
  }

  /** True if the observer lists all these instances as alive. */
  seesAllAlive(observer: string, instances: ReadonlyMap<string, NodeId>): boolean {
    for (const [name, nodeId] of instances) {
      const reported = this.find(observer, name);
      if (reported?.nodeId !== nodeId || reported.status !== 'alive') return false;
    }
    return true;
  }
}
