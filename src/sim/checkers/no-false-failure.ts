import type { Peer } from '../../core/index.ts';
import type { Fault } from '../faults/fault.ts';
import type { Checker, Observed, Report } from './checker.ts';

interface Node {
  readonly name: string;
  readonly self: Peer;
  readonly isUp: boolean;
}

interface Event {
  readonly type: string;
  readonly member: { readonly peer: Peer };
  /** Set for the verdict of a census. */
  readonly outage?: number;
}

/**
 * No node emits `member-failed` about an instance that is running or has left cleanly. It reads
 * events, so it also sees a death that is refuted immediately.
 *
 * A pair of nodes is exempt from the time that a fault disturbs or separates them. A slow process
 * doesn't excuse the verdict of a census, because its kernel still answers.
 */
export class NoFalseFailure implements Checker {
  readonly name = 'no-false-failure';
  readonly #nodes: readonly Node[];
  readonly #faults: Fault[] = [];
  readonly #departed = new Map<Peer, Node>();
  /** For each instance, the nodes that its leave has reached. */
  readonly #witnesses = new Map<Peer, Node[]>();
  readonly #violations: Parameters<Report>[] = [];

  constructor(nodes: readonly Node[]) {
    this.#nodes = nodes;
  }

  handleFault(fault: Fault): void {
    this.#faults.push(fault);
  }

  handleEvent(viewer: Node, event: unknown): void {
    const { member, outage, type } = event as Event;
    if (type === 'departed') this.#departed.set(viewer.self, viewer);
    if (type === 'member-left') this.#witnesses.getOrInsert(member.peer, []).push(viewer);
    if (type !== 'member-failed') return;
    const departed = this.#departed.get(member.peer);
    // In an outage, every notice of a leave may have gone to a member that is lost or leaving.
    const isOutage = this.#faults.some(
      (one) => one.type === 'power-off' || one.type === 'partition',
    );
    if (departed && isOutage && !this.#witnesses.get(member.peer)?.some(({ isUp }) => isUp)) return;
    const node = departed ?? this.#nodes.find(({ isUp, self }) => isUp && self === member.peer);
    const excuses = this.#faults.filter((fault) => outage === undefined || !SLOW.has(fault.type));
    if (!node || excuses.some((fault) => disturbs(fault, [viewer.name, node.name]))) return;
    const text = `${node.name} is reported as failed, but it ${departed ? 'left' : 'is running'}`;
    this.#violations.push([viewer.name, text]);
  }

  observe(_run: Observed, report: Report): void {
    for (const violation of this.#violations.splice(0)) report(...violation);
  }
}

function disturbs(fault: Fault, pair: readonly [string, string]): boolean {
  if (fault.type === 'partition')
    return fault.groups.some((group) => group.includes(pair[0]) !== group.includes(pair[1]));
  if (HARMLESS.has(fault.type)) return false;
  return 'node' in fault ? pair.includes(fault.node) : true;
}

/** These end an instance or a fault, and don't affect the instances that run afterwards. */
const HARMLESS: ReadonlySet<Fault['type']> = new Set(['crash', 'power-off', 'restart', 'heal']);
const SLOW: ReadonlySet<Fault['type']> = new Set(['pause', 'resume', 'throttle']);
