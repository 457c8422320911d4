/**
 * The state of a link, in the manner of `tracker/progress.go` in etcd/raft.
 *
 * | from             | if                                            | to                 |
 * | ---------------- | --------------------------------------------- | ------------------ |
 * | flowing          | it has held publishers up for ten seconds     | lagging            |
 * | lagging          | it has kept up for as long                    | flowing            |
 * | any but held     | no answer for a second, and it uses packets   | silent             |
 * | any              | no answer for a second, and it uses a channel | held               |
 * | held             | a packet arrives                              | resuming           |
 * | resuming         | half a second passes                          | flowing            |
 * | silent           | a packet is acknowledged                      | flowing            |
 * | any              | the channel makes progress                    | flowing            |
 * | silent; held     | no answer for 3 s; for 10 s                   | the link is closed |
 *
 * A link that was lagging returns to that state instead. `transcripts/` shows each case.
 */
import { ROUNDING_MS } from '../../../core/index.ts';
import { OUTAGE_MS } from '../../channel/remote.ts';
import { LINK_CHECK_MS } from '../events/times.ts';

/** In each state, an open channel takes as many events as it has room for. */
const STATES = {
  flowing: { sendsPackets: true, holdsPublishers: true, keeps: 'unsent' },
  /** One slow member must not set the pace of all. It fetches what this node no longer has. */
  lagging: { sendsPackets: true, holdsPublishers: false, keeps: 'nothing' },
  silent: { sendsPackets: true, holdsPublishers: false, keeps: 'all' },
  /** The member may be paused. Events wait for its channel, as packets carry no large ones. */
  held: { sendsPackets: false, holdsPublishers: false, keeps: 'all' },
  /** The member runs again, but its channel may need a new connection. */
  resuming: { sendsPackets: false, holdsPublishers: true, keeps: 'all' },
} as const satisfies Record<string, LinkRules>;

export type LinkState = keyof typeof STATES;

interface LinkRules {
  /** True if packets carry the events that the channel does not take. */
  readonly sendsPackets: boolean;
  /** True if publishers wait while the backlog is full. */
  readonly holdsPublishers: boolean;
  /** The forwarded events that logs keep for this link, beyond those of a replay. */
  readonly keeps: 'nothing' | 'unsent' | 'all';
}

export class LinkProgress {
  #state: LinkState = 'flowing';
  /** The state while the member answers. */
  #pace: 'flowing' | 'lagging' = 'flowing';
  #heldChecks = 0;
  #resumedMs = 0;
  /** Rises with each check in which the link holds publishers up, and falls with each other. */
  #slowChecks = 0;
  /** Highest share of its limit that the backlog has had since the last check. */
  #peakFullness = 0;
  /** Load of the events sent since the last check, see `loadOf`. */
  #sentLoad = 0;

  get state(): LinkState {
    return this.#state;
  }

  get rules(): LinkRules {
    return STATES[this.#state];
  }

  /** Time at which `handleTimer` changes the state. */
  get dueMs(): number {
    return this.#state === 'resuming' ? this.#resumedMs + CHANNEL_RETURN_MS : Infinity;
  }

  /** True if the backlog was full before the last check, and after it. */
  get staysFull(): boolean {
    return this.#slowChecks > 0 && this.#peakFullness >= FULL_SHARE;
  }

  get isHeldTooLong(): boolean {
    return this.#heldChecks > HELD_CHECKS_MAX;
  }

  noteFullness(share: number): void {
    this.#peakFullness = Math.max(this.#peakFullness, share);
  }

  noteSent(load: number): void {
    this.#sentLoad += load;
  }

  /** Call it once a second. Returns true if the link starts to lag. */
  checkPace(): boolean {
    const wasLagging = this.#pace === 'lagging';
    const isSlow = this.#peakFullness >= FULL_SHARE && (wasLagging || this.#sentLoad < 1);
    this.#slowChecks = Math.max(0, Math.min(SLOW_CHECKS, this.#slowChecks + (isSlow ? 1 : -1)));
    if (this.#slowChecks === 0) this.#pace = 'flowing';
    if (this.#slowChecks === SLOW_CHECKS) this.#pace = 'lagging';
    this.#peakFullness = 0;
    this.#sentLoad = 0;
    return !wasLagging && this.#pace === 'lagging';
  }

  /** Call it after `checkPace`, with the carrier on which the member does not answer. */
  checkSilence(carrier: 'channel' | 'packet' | undefined): void {
    if (carrier === 'channel' || this.#state === 'held') this.#become('held');
    else if (carrier === 'packet') this.#become('silent');
    else if (this.#state !== 'resuming') this.#become(this.#pace);
  }

  handlePacket(now: number): void {
    if (this.#state !== 'held') return;
    this.#resumedMs = now;
    this.#become(this.#pace === 'lagging' ? 'lagging' : 'resuming');
  }

  handleAck(): void {
    if (this.#state === 'silent') this.#become(this.#pace);
  }

  handleChannelProgress(): void {
    this.#become(this.#pace);
  }

  handleTimer(now: number): void {
    if (now >= this.dueMs - ROUNDING_MS) this.#become(this.#pace);
  }

  #become(state: LinkState): void {
    this.#state = state;
    this.#heldChecks = state === 'held' ? this.#heldChecks + 1 : 0;
  }
}

/** Publishers that wait go on below this share of the limit. */
const FULL_SHARE = 1 / 2;
/** Publishers wait for a slow member for this many checks, which outlasts a short overload. */
const SLOW_CHECKS = OUTAGE_MS / LINK_CHECK_MS;
/** A held link is closed after this many checks, because its channel has dropped small events. */
const HELD_CHECKS_MAX = OUTAGE_MS / LINK_CHECK_MS;
/** Time that a resuming link gives its channel to open a new connection. */
const CHANNEL_RETURN_MS = 500;
