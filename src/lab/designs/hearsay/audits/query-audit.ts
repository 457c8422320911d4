/**
 * Checks the guarantees of queries. A member receives each query once. Answers come only from
 * members that received it, once each. Nothing comes after the end of a query. The end is in time,
 * and 'complete' only if all members have answered or are gone.
 *
 * The audit also answers the queries for all members.
 */
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import { isLarge } from '../../../../features/queries/large.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation } from '../hearsay-simulation.ts';
import { auditAnswers } from './answer-audit.ts';
import type { AuditedEvent } from './call-commands.ts';
import { ViolationBuffer } from './violation-buffer.ts';

/** Node, member and instance that emitted an event. */
export interface QueryEventSource {
  readonly node: string;
  readonly member: string;
  readonly instance: number;
}

interface AuditedQuery {
  readonly asker: QueryEventSource;
  readonly endsMs: number;
  readonly isLarge: boolean;
  /** Members that received the query, and members that answered or refused. */
  readonly received: Set<string>;
  readonly answered: Set<string>;
  /** Members that the asking node knows to be gone. */
  readonly gone: Set<string>;
  hasEnded: boolean;
  /** Number of queried members, if the query ended as complete. */
  complete: number | undefined;
}

export class QueryAudit implements Checker {
  readonly name = 'queries';
  readonly #queries = new Map<string, AuditedQuery>();
  /** Time until which an instance remembers a query. */
  readonly #remembered = new Map<string, number>();
  /** For queries that still wait in their asker's event loop: who has gone since the call. */
  readonly #called = new Map<string, { readonly node: string; readonly gone: Set<string> }>();
  readonly #violations = new ViolationBuffer();

  handleCall(node: string, id: string): void {
    this.#called.set(id, { node, gone: new Set() });
  }

  handleEvent(source: QueryEventSource, event: HearsayEvent, atMs: number): void {
    const { type } = event;
    if (type === 'query-received') this.#handleReceived(source, event, atMs);
    if (type === 'query-answered' || type === 'query-refused') {
      this.#handleAnswered(source, event);
    }
    if (type === 'query-ended') this.#handleEnded(source, event);
    if (type === 'member-failed' || type === 'member-left' || type === 'member-evicted') {
      const { name } = event.member;
      for (const { node, gone } of this.#called.values()) if (node === source.node) gone.add(name);
      for (const { asker, gone } of this.#queries.values()) {
        if (asker.node === source.node) gone.add(name);
      }
    }
  }

  observe(run: Observed, report: Report): void {
    this.#violations.flush(report);
    for (const [id, query] of this.#queries) {
      const { asker, complete = 0, endsMs, gone, hasEnded, answered } = query;
      const settled = new Set([...answered, ...gone]).size;
      if (settled < complete) {
        report(
          asker.node,
          `a query completed with only ${settled} of ${complete} members accounted for`,
        );
      }
      query.complete = undefined;
      const node = run.nodes.find(({ name }) => name === asker.node);
      const isSame = node?.isUp === true && node.self === asker.instance;
      const healthyMs = run.elapsedMs - (node?.healthySinceMs ?? Infinity);
      if (!hasEnded && isSame && run.elapsedMs > endsMs + LATE_MS && healthyMs > LATE_MS) {
        report(asker.node, 'a query is still pending after its deadline');
      }
      if (run.elapsedMs > endsMs + KEPT_MS) this.#queries.delete(id);
    }
    for (const [key, untilMs] of this.#remembered) {
      if (run.elapsedMs > untilMs) this.#remembered.delete(key);
    }
  }

  #handleReceived(
    source: QueryEventSource,
    { id, from, leftMs, payload }: Extract<HearsayEvent, { type: 'query-received' }>,
    atMs: number,
  ): void {
    const key = `${source.node} ${source.instance} ${id}`;
    if (atMs <= (this.#remembered.get(key) ?? -Infinity)) {
      this.#violations.add(source, 'it received a query twice');
    }
    this.#remembered.set(key, atMs + leftMs + MEMORY_MS);
    if (from === source.member && !this.#queries.has(id)) {
      const endsMs = atMs + leftMs;
      const [received, answered] = [new Set<string>(), new Set<string>()];
      const gone = this.#called.get(id)?.gone ?? new Set<string>();
      this.#called.delete(id);
      const fresh = { isLarge: isLarge(payload), hasEnded: false, complete: undefined };
      this.#queries.set(id, { asker: source, endsMs, received, answered, gone, ...fresh });
    }
    this.#queries.get(id)?.received.add(source.member);
  }

  #handleAnswered(
    source: QueryEventSource,
    event: Extract<HearsayEvent, { type: 'query-answered' | 'query-refused' }>,
  ): void {
    const { id, by } = event;
    const query = this.#queries.get(id);
    if (query === undefined) return;
    if (query.hasEnded)
      this.#violations.add(source, 'an answer was reported after its query had ended');
    // The caller itself reports that a large payload has no way to a member.
    const isUnsent = query.isLarge && event.type === 'query-refused' && event.why === 'too-large';
    if (!query.received.has(by) && !isUnsent)
      this.#violations.add(source, `${by} answered a query that it never received`);
    if (query.answered.has(by)) this.#violations.add(source, `${by} answered twice`);
    query.answered.add(by);
  }

  #handleEnded(
    source: QueryEventSource,
    { counts, id, why }: Extract<HearsayEvent, { type: 'query-ended' }>,
  ): void {
    const query = this.#queries.get(id);
    if (query === undefined) return;
    if (query.hasEnded) this.#violations.add(source, 'a query ended twice');
    query.hasEnded = true;
    if (why === 'complete') query.complete = counts.asked;
  }
}

/** Subscribes to a run and answers its queries. */
export function auditQueries(simulation: HearsaySimulation): Checker[] {
  const answers = auditAnswers(simulation);
  const audit = new QueryAudit();
  simulation.on((host, event) => {
    const call = event as AuditedEvent;
    if (call.type === 'ask-called' || call.type === 'query-called')
      audit.handleCall(host.name, call.id);
    if (!/^(query|member)-/.test(event.type)) return;
    const { self: instance, name: node } = host;
    const member = host.protocol.self.name;
    audit.handleEvent({ node, member, instance }, event as HearsayEvent, simulation.elapsedMs);
    if (event.type !== 'query-received') return;
    // Some programs answer late.
    const workMs = WORK_MS[parseInt(event.id[0]!, 16) % WORK_MS.length]!;
    simulation.at(simulation.elapsedMs + workMs, () => {
      if (!host.isRunning || host.self !== instance) return;
      const answer = answers.answerOf(event.id, member) ?? event.payload;
      host.call(({ queries }, env) => queries.respond(env, event.id, answer));
    });
  });
  return [audit, answers];
}

/** Time to answer; equal for all members of one query. */
const WORK_MS = [0, 0, 50, 3000];
/** Allows for overdue timers of a busy node. */
const LATE_MS = 5000;
/** Longer than any packet of a query is on its way. */
const KEPT_MS = 120_000;
/** Time for which nodes remember a query after its deadline. */
const MEMORY_MS = 10_000;
