/**
 * Checks the guarantees of `send`. A handler starts at most once for each message, in the order of
 * its sender, with the payload that was sent. The sender gets the result of that handler, or an
 * error, by the deadline. A message between two members without faults gets its result.
 *
 * The audit is also the handler of all members. It replies with as many bytes as it got.
 */
import { equalBytes, type NodeId } from '../../../../core/index.ts';
import { healthyFor } from '../../../../sim/checkers/checker.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import type { ScenarioFault } from '../../../../sim/scenario/scenario.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import { payloadOf, type AuditedEvent, type EventOf } from './call-commands.ts';
import { CallLog, CALM_MS, contactOf, replyMsMax, SETTLE_MS, type Call } from './call-log.ts';
import { FaultHistory } from './fault-history.ts';

interface AuditedMessage extends Call {
  readonly id: number;
  readonly name: string;
  readonly from: string;
  readonly to: string;
  readonly bytes: number;
  readonly timeoutMs: number;
  /** The receiver, if it was in contact with the sender at the call. */
  readonly contact: HearsaySimulationHost | undefined;
  /** Size of all messages that sender and receiver had open together with this one. */
  loadBytes: number;
  isHandled: boolean;
}

export class SendAudit implements Checker {
  readonly name = 'send';
  readonly #hosts: readonly HearsaySimulationHost[];
  readonly #log: CallLog<AuditedMessage>;
  /** Id of the last handled message for each pair of instances. */
  readonly #lastIds = new Map<`${NodeId} ${NodeId}`, number>();
  /** Messages without a result, until it is clear if a fault is the cause. */
  readonly #failed = new Set<AuditedMessage>();

  constructor(hosts: readonly HearsaySimulationHost[], history: FaultHistory) {
    this.#hosts = hosts;
    this.#log = new CallLog(history);
  }

  handleEvent(host: HearsaySimulationHost, event: AuditedEvent, atMs: number): void {
    if (event.type === 'send-called') this.#handleCalled(host, event, atMs);
    if (event.type === 'direct-received') this.#handleReceived(host, event);
    if (event.type === 'direct-ended') this.#handleEnded(host, event, atMs);
    if (event.type === 'send-refused') {
      const message = this.#log.end(host, event.id, event.code, atMs);
      if (message !== undefined) this.#failed.add(message);
    }
  }

  observe(run: Observed, report: Report): void {
    this.#log.observe(run, report);
    for (const message of this.#failed) {
      const { atMs, caller, contact, end, loadBytes, timeoutMs, to } = message;
      if (run.elapsedMs < end!.atMs + SETTLE_MS) continue;
      this.#failed.delete(message);
      const healthy = healthyFor(run, run.elapsedMs - atMs + CALM_MS).map(({ name }) => name);
      if (!healthy.includes(caller.name) || !healthy.includes(contact?.name ?? '')) continue;
      // A second process may take the receiver's name until one of them has noticed the conflict.
      const isRival = ({ member, name, downSinceMs = Infinity }: ObservedNode): boolean =>
        member === to && name !== contact!.name && downSinceMs >= atMs;
      if (end!.outcome === 'unreachable' && run.nodes.some(isRival)) continue;
      const isHurried = timeoutMs < replyMsMax(2 * loadBytes);
      if (end!.outcome === 'timeout' ? isHurried : loadBytes > QUEUED_BYTES_MAX) continue;
      report(
        caller.name,
        `a message to ${to} ended with ${end!.outcome}, although both nodes are healthy`,
      );
    }
  }

  #handleCalled(
    caller: HearsaySimulationHost,
    { request }: EventOf<'send-called'>,
    atMs: number,
  ): void {
    const { id, name, payload, timeoutMs, to } = request;
    const from = caller.protocol.info.name;
    const bytes = payload.length;
    const message: AuditedMessage = {
      caller,
      instance: caller.nodeId,
      atMs,
      durationMsMax: timeoutMs + LATE_MS,
      id,
      name,
      from,
      to,
      bytes,
      timeoutMs,
      contact: contactOf(this.#hosts, caller, to),
      loadBytes: bytes + OVERHEAD_BYTES,
      isHandled: false,
    };
    for (const other of [...this.#log.open, ...this.#failed]) {
      if (![other.from, other.to].some((member) => member === from || member === to)) continue;
      other.loadBytes += bytes + OVERHEAD_BYTES;
      message.loadBytes += other.bytes + OVERHEAD_BYTES;
    }
    this.#log.add(id, message);
  }

  #handleReceived(
    host: HearsaySimulationHost,
    { from, name, payload }: EventOf<'direct-received'>,
  ): void {
    const violate = (text: string): void =>
      this.#log.addViolation(host, `a message from ${from} ${text}`);
    const message = this.#log.get(name);
    if (message?.from !== from || message.to !== host.protocol.info.name) {
      return violate('arrived, but was never sent to this node');
    }
    const pair = `${message.instance} ${host.nodeId}` as const;
    if (message.isHandled) violate('was handled twice');
    else if (message.id < (this.#lastIds.get(pair) ?? 0)) violate('arrived out of order');
    if (!equalBytes(payload, payloadOf(name, message.bytes))) violate('arrived corrupted');
    if (!MAY_HAVE_RUN.has(message.end?.outcome)) violate('was handled after being refused');
    message.isHandled = true;
    this.#lastIds.set(pair, message.id);
  }

  #handleEnded(
    host: HearsaySimulationHost,
    { id, outcome, value }: EventOf<'direct-ended'>,
    atMs: number,
  ): void {
    const message = this.#log.end(host, id, outcome, atMs);
    if (message === undefined) return;
    const { bytes, isHandled, name, to } = message;
    if (outcome !== 'answered') this.#failed.add(message);
    else if (!isHandled || !equalBytes(value, replyTo(name, bytes))) {
      this.#log.addViolation(host, `the reply from ${to} is not what its handler returned`);
    }
    if (isHandled && !MAY_HAVE_RUN.has(outcome)) {
      this.#log.addViolation(host, `a message to ${to} was handled, but ended with ${outcome}`);
    }
  }
}

/** Subscribes to a run and replies to its messages. */
export function auditSends(
  simulation: HearsaySimulation,
  faults: readonly ScenarioFault[],
): SendAudit {
  const audit = new SendAudit(simulation.hosts, new FaultHistory(faults));
  simulation.on((host, event) => {
    audit.handleEvent(host, event, simulation.elapsedMs);
    if (event.type !== 'direct-received') return;
    const { nodeId } = host;
    const { name, number, payload } = event;
    simulation.after(WORK_MS[number % WORK_MS.length]!, () => {
      if (!host.isRunning || host.nodeId !== nodeId) return;
      const result = replyTo(name, payload.length);
      host.call(({ direct }, env) => direct.reply(env, number, 'answered', result));
    });
  });
  return audit;
}

function replyTo(name: string, bytes: number): Uint8Array {
  return payloadOf(`reply to ${name}`, bytes);
}

/** Outcomes that allow that the handler has run; undefined for an open call. */
const MAY_HAVE_RUN = new Set([undefined, 'answered', 'timeout', 'unreachable', 'dropped']);
/** Time that handlers take in turn, so that replies overtake each other. */
const WORK_MS = [1000, 0, 0, 50, 0];
/** Twice the precision of deadlines. */
const LATE_MS = 40;
/** Upper bound of what a message needs besides its payload. */
const OVERHEAD_BYTES = 200;
/** Half of what may wait for one member. */
const QUEUED_BYTES_MAX = 16 * 2 ** 20;
