/**
 * Checks the content of the queries of the command `ask`. Each member gets the payload that was
 * sent, and the caller gets the answer of that member. At rest and with enough time, all members
 * answer.
 */
import { equalBytes } from '../../../../core/index.ts';
import type { Checker, Observed, Report } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import { payloadOf, type AuditedEvent, type EventOf } from './call-commands.ts';
import { CALM_MS, contactOf, replyMsMax, SETTLE_MS } from './call-log.ts';
import { ViolationBuffer } from './violation-buffer.ts';

interface AuditedAsk extends EventOf<'ask-called'> {
  readonly caller: HearsaySimulationHost;
  readonly atMs: number;
  /** Members that were in contact with the caller, and owe their answer. */
  readonly owing: Map<string, HearsaySimulationHost>;
}

export class AnswerAudit implements Checker {
  readonly name = 'answers';
  readonly #hosts: readonly HearsaySimulationHost[];
  readonly #asks = new Map<string, AuditedAsk>();
  readonly #unjudged = new Set<AuditedAsk>();
  /** Bytes that queries and messages put on one connection. Answers may wait behind them. */
  readonly #loads: { readonly atMs: number; readonly bytes: number }[] = [];
  readonly #violations = new ViolationBuffer();

  constructor(hosts: readonly HearsaySimulationHost[]) {
    this.#hosts = hosts;
  }

  /** What a member answers. Undefined for the query of another command. */
  answerOf(id: string, member: string): Uint8Array | undefined {
    const ask = this.#asks.get(id);
    return ask && payloadOf(`${member} answers ${id}`, ask.answerBytes);
  }

  handleEvent(host: HearsaySimulationHost, event: AuditedEvent, atMs: number): void {
    if (event.type === 'ask-called') this.#handleCalled(host, event, atMs);
    if (event.type === 'send-called')
      this.#loads.push({ atMs, bytes: 2 * event.request.payload.length });
    if (event.type === 'query-received') {
      const { payload } = this.#asks.get(event.id) ?? event;
      if (!equalBytes(event.payload, payload))
        this.#violations.add({ node: host.name }, `a query from ${event.from} arrived corrupted`);
    }
    if (event.type === 'query-answered') {
      const { by, id, value } = event;
      this.#asks.get(id)?.owing.delete(by);
      if (!equalBytes(value, this.answerOf(id, by) ?? value))
        this.#violations.add({ node: host.name }, `an answer from ${by} arrived corrupted`);
    }
  }

  observe({ elapsedMs, quietSinceMs = Infinity }: Observed, report: Report): void {
    this.#violations.flush(report);
    for (const ask of this.#unjudged) {
      const { atMs, caller, deadlineMs, owing } = ask;
      if (elapsedMs < atMs + deadlineMs + SETTLE_MS) continue;
      this.#unjudged.delete(ask);
      if (atMs - quietSinceMs < CALM_MS) continue;
      const loads = this.#loads.filter((load) => load.atMs > atMs - CALM_MS);
      const loadBytes = loads.reduce((sum, { bytes }) => sum + bytes, 0);
      if (deadlineMs < replyMsMax(loadBytes)) continue;
      for (const name of owing.keys())
        report(caller.name, `${name} did not answer, although the cluster was stable`);
    }
  }

  #handleCalled(caller: HearsaySimulationHost, event: EventOf<'ask-called'>, atMs: number): void {
    const ask: AuditedAsk = { ...event, caller, atMs, owing: new Map() };
    for (const { name } of caller.protocol.allMembers(true)) {
      const contact = contactOf(this.#hosts, caller, name);
      if (contact !== undefined) ask.owing.set(name, contact);
    }
    this.#asks.set(event.id, ask);
    this.#unjudged.add(ask);
    const shares = Math.ceil(ask.owing.size / CONNECTIONS_PER_LINK);
    this.#loads.push({ atMs, bytes: shares * (event.payload.length + event.answerBytes) });
  }
}

/** Subscribes to a run. */
export function auditAnswers(simulation: HearsaySimulation): AnswerAudit {
  const audit = new AnswerAudit(simulation.hosts);
  simulation.on((host, event) => audit.handleEvent(host, event, simulation.elapsedMs));
  return audit;
}

/** The slowest link of the search, with 5 Mbit/s, carries so many connections of 20 kB/s. */
const CONNECTIONS_PER_LINK = 20;
