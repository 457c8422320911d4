/**
 * Checks that a leaving node loses nothing: what it has published and written is at another member
 * when it stops, or is reported as undelivered.
 */
import type { HeldEntry, NodeId, Peer } from '../../../../core/index.ts';
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import { SERVICE_PREFIX } from '../../../../features/services/instance.ts';
import type { Undelivered } from '../../../../membership/contract/events.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulationHost, HearsaySimulation } from '../hearsay-simulation.ts';
import { ViolationBuffer } from './violation-buffer.ts';

export class DepartureAudit implements Checker {
  readonly name = 'hand-over';
  readonly #hosts: readonly HearsaySimulationHost[];
  readonly #violations = new ViolationBuffer();
  /** Last event of each publisher that each other instance has received. */
  readonly #received = new Map<NodeId, Map<NodeId, number>>();
  readonly #published = new Map<NodeId, number>();
  /** Running instances at the last checks, oldest first. */
  #recentInstances: (readonly Peer[])[] = [];

  constructor(hosts: readonly HearsaySimulationHost[]) {
    this.#hosts = hosts;
  }

  handleEvent(host: HearsaySimulationHost, event: HearsayEvent): void {
    if (event.type === 'event-published') {
      this.#noteEvent(host, event.origin.nodeId, event.seq);
    } else if (event.type === 'departed') {
      this.#checkDeparted(host, event.undelivered ?? NOTHING);
    }
  }

  observe({ nodes }: Observed, report: Report): void {
    this.#violations.flush(report);
    this.#recentInstances.push(nodes.filter(({ isUp }) => isUp).map(({ self }) => self));
    this.#recentInstances = this.#recentInstances.slice(-LEAVE_CHECKS);
  }

  #noteEvent({ nodeId }: HearsaySimulationHost, publisher: NodeId, seq: number): void {
    let last = this.#published;
    if (nodeId !== publisher) {
      last = this.#received.get(publisher) ?? new Map<NodeId, number>();
      this.#received.set(publisher, last);
    }
    last.set(nodeId, Math.max(last.get(nodeId) ?? 0, seq));
  }

  #checkDeparted(host: HearsaySimulationHost, undelivered: Undelivered): void {
    const others = this.#hosts.filter((other) => other !== host && other.isUp);
    const running = new Set([host, ...others].map(({ self }) => self));
    // The member that has the data may have failed.
    if (this.#recentInstances.some((instances) => instances.some((peer) => !running.has(peer)))) {
      return;
    }
    const by = { node: host.name };
    const { events } = undelivered;
    const last = this.#published.get(host.nodeId) ?? 0;
    const received = this.#received.get(host.nodeId);
    const held = Math.max(0, ...others.map(({ nodeId }) => received?.get(nodeId) ?? 0));
    // Old events that former members received may be stored nowhere, and are not reported then.
    const ever = events === 0 ? held : Math.max(0, ...(received?.values() ?? []));
    if (ever + events < last) {
      const text = `it reported ${events} as undelivered`;
      this.#violations.add(
        by,
        `it left after event ${last}; others only got up to ${held}, but ${text}`,
      );
    }
    const reported = new Set([...undelivered.state, ...undelivered.map]);
    const ranks = others.map(({ protocol }) => ranksOf(protocol.heldData()));
    const written = writtenKeys(host);
    // The state of a member ends when another instance takes its name.
    const member = host.protocol.info.name;
    const isReplaced = others.some(({ protocol }) => protocol.info.name === member);
    // It also ends when it has to give way to the data of live members.
    const hasGivenWay = others.some(
      ({ protocol }) => (protocol.load.turnedAway['data-departed-members'] ?? 0) > 0,
    );
    for (const entry of host.protocol.heldData()) {
      const isOwn = entry.isOwn || (entry.owner === undefined && written.has(entry.key));
      if (!isOwn || reported.has(entry.key) || undelivered.tags) continue;
      if (entry.isOwn && (isReplaced || hasGivenWay)) continue;
      // Its services end with it, so `undelivered` leaves them out.
      if (entry.isOwn && entry.key.startsWith(SERVICE_PREFIX)) continue;
      if (ranks.some((byName) => (byName.get(nameOf(entry)) ?? '') >= entry.rank)) continue;
      this.#violations.add(by, `it left, but no other member has ${nameOf(entry)}`);
    }
  }
}

export function auditDepartures(simulation: HearsaySimulation): DepartureAudit {
  const audit = new DepartureAudit(simulation.hosts);
  simulation.on((host, event) => audit.handleEvent(host, event as HearsayEvent));
  return audit;
}

/** Keys of the shared map that a node wrote last. */
function writtenKeys({ nodeId, protocol }: HearsaySimulationHost): ReadonlySet<string> {
  // Reads the map only if the node has data, because reading would create that feature.
  const hasData = [...protocol.heldData()].length > 0;
  const entries = hasData ? [...protocol.data.mapEntries()] : [];
  return new Set(entries.filter(({ stamp }) => stamp.by === nodeId).map(({ key }) => key));
}

function ranksOf(entries: Iterable<HeldEntry>): ReadonlyMap<string, string> {
  return new Map([...entries].map((entry) => [nameOf(entry), entry.rank]));
}

function nameOf({ key, owner }: HeldEntry): string {
  return owner === undefined ? `shared ${key}` : `${owner} ${key}`;
}

const NOTHING: Undelivered = { events: 0, tags: false, state: [], map: [] };
/** Number of checks, one each second, while a node hands over its data. */
const LEAVE_CHECKS = 8;
