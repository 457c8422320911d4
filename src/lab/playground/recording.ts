/** What the page shows of a run beside the states of its nodes. A larger cluster records less. */
import type { ObservedRun } from '../../sim/scenario/scenario-design.ts';
import type { RedisClusterMessage } from '../../systems/redis-cluster/messages.ts';
import { EventLog } from './event-log.ts';
import { Readings } from './readings.ts';
import { isAboutData } from './scenes.ts';
import { MemberTables } from './member-tables.ts';
import { packetDesign, PacketLog } from './packet-log.ts';
import { isCloseUp, sceneIn, type PlaygroundSettings } from './settings.ts';
import { countUntil } from './time-series.ts';

export interface Recording {
  readonly messages?: MessageLog | undefined;
  readonly events?: EventLog | undefined;
  readonly packets?: PacketLog | undefined;
  readonly readings?: Readings | undefined;
  readonly tables?: MemberTables | undefined;
}

/** Begins to record. It does not change the run. */
export function record(run: ObservedRun, settings: PlaygroundSettings): Recording {
  const isClose = isCloseUp(settings);
  const hasMembers = settings.question === 'members';
  const events =
    isClose || hasMembers ? new EventLog(run, isClose, isAboutData(settings)) : undefined;
  if (settings.nodes > MESSAGE_NODES_MAX) return { events };
  const messages = new MessageLog();
  const packets = isClose ? new PacketLog(run, settings) : undefined;
  const tables = isClose && hasMembers ? new MemberTables(run) : undefined;
  const scene = sceneIn(settings);
  const readings = scene && new Readings(run, scene.name, events);
  const isRedis = packetDesign(settings) === 'redis-cluster';
  run.observeMessages?.({
    handleSend(message: object, _bytes, node, _peer, receiver) {
      if (isRedis) events?.handleRedisSend(message as RedisClusterMessage, node, receiver);
      readings?.handleSend(message, node, receiver);
      packets?.handleSend(message);
      tables?.handleActivity(node);
    },
    handlePacket(message: object, node, receiver, latencyMs) {
      packets?.handlePacket(message, node, receiver, latencyMs);
    },
    handleReceipt(node, sender, message: object) {
      messages.add(run.elapsedMs, sender, node);
      events?.handleReceipt(node, sender);
      packets?.handleReceipt(message, sender, node);
      tables?.handleActivity(node);
    },
  });
  return { messages, events, packets, readings, tables };
}

/** More messages than this in view hide each other, so large clusters record none. */
const MESSAGE_NODES_MAX = 100;
/** Bounds the memory of long runs to 16 MB. */
const MESSAGES_MAX = 1_000_000;

/** Arrivals of messages in a small cluster, for drawing. */
class MessageLog {
  readonly #times: number[] = [];
  /** Sender and receiver of each message. */
  readonly #nodes: number[] = [];

  /** Returns sender and receiver of each message that arrived after `fromMs`, up to `toMs`. */
  between(fromMs: number, toMs: number): readonly number[] {
    return this.#nodes.slice(
      2 * countUntil(this.#times, fromMs),
      2 * countUntil(this.#times, toMs),
    );
  }

  add(atMs: number, sender: number, receiver: number): void {
    if (this.#times.length === MESSAGES_MAX) return;
    this.#times.push(atMs);
    this.#nodes.push(sender, receiver);
  }
}
