/**
 * Checks the guarantees of events. Each node receives the events of an origin in order, once and
 * unchanged, and every gap is reported. An event is left out without a report only if a newer one
 * has its key. The same holds for the replay, which later events may overtake. After some time
 * without faults, all nodes have the same events of each origin, and no replay is incomplete.
 */
import { hasExceededRole } from '../forgeries.ts';
import type { NodeId } from '../../../../core/index.ts';
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import { membersFor } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import { ViolationBuffer } from './violation-buffer.ts';
import { equalBytes } from '../../../../core/bytes/bytes.ts';

/** Node and instance that emitted an event. A changed address does not change the instance. */
export interface TopicEventSource {
  readonly node: string;
  readonly instance: NodeId;
}

type Published = Extract<HearsayEvent, { type: 'event-published' }>;
type Missed = Extract<HearsayEvent, { type: 'events-missed' }>;

/** An instance that has published events. */
interface AuditedPublisher {
  readonly by: TopicEventSource;
  /** Its events by sequence number minus one. */
  readonly events: Published[];
  /** Latest sequence number of each key. */
  readonly latest: Map<string, number>;
  /** Highest sequence number in a reported gap. Nodes that join later may start after it. */
  gapTo: number;
}

export class TopicAudit implements Checker {
  readonly name = 'events';
  readonly #publishers = new Map<NodeId, AuditedPublisher>();
  /** For each instance, the last sequence number of each origin. */
  readonly #lastSeqs = new Map<NodeId, Map<NodeId, number>>();
  /** For each instance, the incomplete replays: their last event so far, and their end. */
  readonly #replays = new Map<NodeId, Map<NodeId, { last: number; to: number }>>();
  readonly #instanceOf: (node: string) => NodeId;
  #gaps: {
    readonly source: TopicEventSource;
    readonly publisher: AuditedPublisher;
    readonly text: string;
  }[] = [];
  readonly #violations = new ViolationBuffer();
  #publishedMs = 0;

  /** @param instanceOf nodeId of a node's current instance */
  constructor(instanceOf: (node: string) => NodeId) {
    this.#instanceOf = instanceOf;
  }

  handleEvent(source: TopicEventSource, event: HearsayEvent, atMs: number): void {
    if (event.type === 'event-published') this.#handlePublished(source, event, atMs);
    if (event.type === 'events-missed') this.#handleMissed(source, event);
    if (event.type === 'events-replaying') this.#startReplay(source, event.nodeId, event.to);
    if (event.type === 'events-replayed') this.#endReplay(source, event.nodeId);
  }

  observe(run: Observed, report: Report): void {
    this.#violations.flush(report);
    if (this.#publishers.size === 0) return;
    const quietMs = run.elapsedMs - Math.max(run.quietSinceMs ?? Infinity, this.#publishedMs);
    const healthy = membersFor(run, BOUND_MS);
    const gaps = this.#gaps;
    this.#gaps = [];
    for (const { source, publisher, text } of gaps) {
      const isHere = [source, publisher.by].every(({ node, instance }) =>
        healthy.some(({ name }) => name === node && this.#instanceOf(name) === instance),
      );
      if (isHere && quietMs >= BOUND_MS)
        report(source.node, `${text}, although the publisher is alive`);
    }
    if (quietMs >= BOUND_MS) this.#checkAgreement(healthy, quietMs, report);
  }

  #handlePublished(source: TopicEventSource, event: Published, atMs: number): void {
    const { origin, seq } = event;
    if (origin.nodeId === source.instance) this.#recordPublished(source, event, atMs);
    const publisher = this.#publishers.get(origin.nodeId);
    const name = `event ${seq} from ${origin.name}`;
    const original = publisher?.events[seq - 1];
    if (publisher === undefined || original === undefined) {
      return this.#violations.add(source, `${name} was never published`);
    }
    if (!isSame(original, event)) this.#violations.add(source, `${name} arrived corrupted`);
    const last = this.#advance(source, origin.nodeId, seq);
    if (seq <= last) return this.#violations.add(source, `${name} arrived after event ${last}`);
    this.#checkLeftOut(source, publisher, last, seq);
  }

  /** Notes an event or the end of a gap. Returns the one before it, in the replay or after it. */
  #advance(source: TopicEventSource, origin: NodeId, seq: number): number {
    const replay = this.#replays.get(source.instance)?.get(origin);
    const lastSeqs = this.#lastSeqsOf(source);
    const isReplay = replay !== undefined && seq <= replay.to;
    const last = isReplay ? replay.last : (lastSeqs.get(origin) ?? 0);
    if (isReplay) replay.last = Math.max(last, seq);
    else lastSeqs.set(origin, Math.max(last, seq));
    return last;
  }

  #startReplay(source: TopicEventSource, origin: NodeId, to: number): void {
    const replays = this.#replays.get(source.instance) ?? new Map();
    const last = this.#advance(source, origin, to);
    if (to <= last)
      this.#violations.add(source, `a replay up to event ${to} started after event ${last}`);
    replays.set(origin, { last: replays.get(origin)?.last ?? last, to });
    this.#replays.set(source.instance, replays);
  }

  #endReplay(source: TopicEventSource, origin: NodeId): void {
    const replays = this.#replays.get(source.instance);
    const [replay, publisher] = [replays?.get(origin), this.#publishers.get(origin)];
    if (replay && publisher) this.#checkLeftOut(source, publisher, replay.last, replay.to + 1);
    replays?.delete(origin);
  }

  #recordPublished(source: TopicEventSource, event: Published, atMs: number): void {
    const { key, origin, seq, topic } = event;
    const known = this.#publishers.get(origin.nodeId);
    const publisher = known ?? {
      by: source,
      events: [],
      latest: new Map<string, number>(),
      gapTo: 0,
    };
    if (known === undefined) this.#publishers.set(origin.nodeId, publisher);
    if (seq !== publisher.events.length + 1) {
      this.#violations.add(
        source,
        `it published event ${seq} after event ${publisher.events.length}`,
      );
    }
    publisher.events[seq - 1] = event;
    if (key !== '') publisher.latest.set(`${topic} ${key}`, seq);
    this.#publishedMs = atMs;
  }

  #handleMissed(source: TopicEventSource, { from, isUnsure, origin, replayed, to }: Missed): void {
    const name = `events ${from} to ${to} from ${origin.name}`;
    const publisher = this.#publishers.get(origin.nodeId);
    // Its publisher has signed this event, and members that refuse it may still hold its number.
    if (to === 1 && hasExceededRole(origin.nodeId)) return;
    if (publisher === undefined || to > publisher.events.length)
      return this.#violations.add(source, `${name} were never published`);
    if (!replayed) this.#gaps.push({ source, publisher, text: `it missed ${name}` });
    if (isUnsure) return; // They follow as a replay.
    const last = this.#advance(source, origin.nodeId, to);
    if (from <= last)
      this.#violations.add(
        source,
        `it reported missing ${name}, but had already reached event ${last}`,
      );
    this.#checkLeftOut(source, publisher, last, from);
    publisher.gapTo = Math.max(publisher.gapTo, to);
  }

  /**
   * Reports events left out between `last` and `next`, unless a newer event has their key or they
   * are part of a gap.
   */
  #checkLeftOut(
    source: TopicEventSource,
    publisher: AuditedPublisher,
    last: number,
    next: number,
  ): void {
    for (let seq = last + 1; seq < next; seq++) {
      if (last === 0 && seq <= publisher.gapTo) continue;
      const { key = '', topic = '' } = publisher.events[seq - 1] ?? {};
      if (key !== '' && (publisher.latest.get(`${topic} ${key}`) ?? 0) > seq) continue;
      this.#violations.add(
        source,
        `event ${seq} from ${publisher.by.node} was skipped without a gap notice`,
      );
      return;
    }
  }

  #checkAgreement(healthy: readonly ObservedNode[], quietMs: number, report: Report): void {
    const living = new Set(healthy.map(({ name }) => this.#instanceOf(name)));
    for (const [nodeId, { by }] of this.#publishers) {
      if (quietMs < GONE_MS && !living.has(nodeId)) continue;
      const most = new Map<string, number>();
      for (const node of healthy) {
        const last = this.#lastOf(node, nodeId);
        if (last > (most.get(node.cluster) ?? 0)) most.set(node.cluster, last);
      }
      for (const node of healthy) {
        const last = this.#lastOf(node, nodeId);
        const wanted = most.get(node.cluster) ?? 0;
        if (this.#replays.get(this.#instanceOf(node.name))?.has(nodeId) === true)
          report(node.name, `its replay of events from ${by.node} is incomplete`);
        if (last === wanted) continue;
        report(node.name, `its last event from ${by.node} is ${last}, but others have ${wanted}`);
      }
    }
  }

  #lastOf({ name }: ObservedNode, origin: NodeId): number {
    return this.#lastSeqs.get(this.#instanceOf(name))?.get(origin) ?? 0;
  }

  #lastSeqsOf({ instance }: TopicEventSource): Map<NodeId, number> {
    const known = this.#lastSeqs.get(instance);
    if (known !== undefined) return known;
    const fresh = new Map<NodeId, number>();
    this.#lastSeqs.set(instance, fresh);
    return fresh;
  }
}

/** Subscribes to a run. */
export function auditTopics(simulation: HearsaySimulation): TopicAudit {
  const audit = new TopicAudit((name) => simulation.host(name).nodeId);
  simulation.on((host, event) => {
    if (!event.type.startsWith('event')) return;
    const { name: node, nodeId: instance } = host;
    audit.handleEvent({ node, instance }, event as HearsayEvent, simulation.elapsedMs);
  });
  return audit;
}

function isSame(a: Published, b: Published): boolean {
  return (
    a.topic === b.topic && a.key === b.key && a.format === b.format && equalBytes(a.body, b.body)
  );
}

/** Without faults, nodes compare their events every half minute. */
const BOUND_MS = 60_000;
/**
 * Events that only a crashed publisher had are reported as a gap after two minutes. A node that
 * learns of them only then needs two more.
 */
const GONE_MS = BOUND_MS + 2 * 120_000;
