import { ReceiveWindow, SendWindow } from '../wire/send-window.ts';
import { Fifo } from '../../../core/limits/fifo.ts';
import { Alarm, type Peer } from '../../../core/index.ts';
import { Traffic } from '../../channel/traffic.ts';
import type { Delivery } from '../../channel/waiting.ts';
import { Timer } from '../wire/env.ts';
import type { EventRun } from '../wire/messages.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import { Backlog } from './backlog.ts';
import { LinkProgress } from './link-progress.ts';

/** The content of a sent message, kept until it is acknowledged. */
export interface SentContent {
  readonly runs: readonly EventRun[];
  readonly treeUpdates?: readonly OriginLog[];
}

/** This node's side of a link: its state, its positions in the logs, windows and timers. */
export class OverlayLink {
  readonly peer: Peer;
  /** 0 to 15, unique among this node's links. */
  readonly index: number;
  readonly progress = new LinkProgress();
  readonly backlog = new Backlog();
  readonly traffic = new Traffic();
  readonly sendWindow: SendWindow<SentContent>;
  readonly receiveWindow = new ReceiveWindow();
  /** The messages that the channel may not have delivered yet. */
  readonly inChannel = new Fifo<SentContent & { readonly delivery: Delivery }>();
  /** Publishers for which a prune or graft must be sent. */
  readonly treeUpdates = new Set<OriginLog>();
  /** Publishers for which a `have` must be sent. */
  readonly haves = new Set<OriginLog>();
  readonly alarm: Alarm;
  /** Time at which events are sent even if they do not fill a packet. */
  sendDueMs = Infinity;
  ackDueMs = Infinity;
  haveDueMs = Infinity;
  havesSentMs = -Infinity;
  /** Received packets that are not acknowledged yet. */
  unacked = 0;
  lastArrivalMs = 0;
  /** How full the queues behind the other side are, 0 to 255, as it reported. */
  pressure = 0;
  pressureMs = 0;
  /** The pressure that this node has last reported. */
  reportedPressure = 0;
  /** Until this time the other side needs reports of pressure, because its events are forwarded. */
  reportUntilMs = -Infinity;
  /** Time at which the other side has probably fetched the events that were announced. */
  fetchedMs = -Infinity;
  lastReceivedMs: number;
  checkedMs = -Infinity;

  constructor(peer: Peer, index: number, firstNumber: number, now: number) {
    this.peer = peer;
    this.index = index;
    this.sendWindow = new SendWindow(firstNumber, now);
    this.alarm = new Alarm(Timer.LinkSend, index);
    this.lastReceivedMs = now;
  }
}
