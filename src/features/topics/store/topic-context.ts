import type { Peer } from '../../../core/index.ts';
import { ReportLimit } from '../../../core/limits/report-limit.ts';
import type { ReceiverLags, TopicEnv } from '../wire/env.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import type { Channels } from '../../channel/protocol.ts';
import type { OriginLog } from '../origins/origin-log.ts';
import { OriginLogs } from './origin-logs.ts';
import { Overlay } from '../overlay/overlay.ts';
import { TopicCounters } from './topic-counters.ts';
import { TracedEvents } from '../trace/traced-events.ts';
import { REPLY_MS_MAX } from '../events/times.ts';

/** Shared by all parts of the topic feature: stored events, links, traces and counters. */
export class TopicContext {
  readonly view: FeatureView;
  readonly channels: Channels;
  readonly origins: OriginLogs;
  readonly overlay: Overlay;
  readonly traces: TracedEvents;
  readonly counters = new TopicCounters();
  /** The log in which a channel has last stored events far ahead. */
  laggingLog: OriginLog | undefined;
  /** Time at which that log has last got new events. */
  catchingUpMs = -Infinity;
  /**
   * This becomes 1 when a member was away, and falls with each own event, not with time. Above 0,
   * that member may still be catching up, so its full link causes no `QUEUE_FULL`.
   */
  grace = 0;
  /** Time at which a member last fetched further events, or was offered a replay. */
  askedMs = -Infinity;
  readonly #warnings = new ReportLimit(WARNING_INTERVAL_MS);

  constructor(view: FeatureView, channels: Channels) {
    this.view = view;
    this.channels = channels;
    this.overlay = new Overlay(view);
    this.origins = new OriginLogs(view, this.overlay);
    this.traces = new TracedEvents(view);
  }

  /** Counts and reports that a member may not get all events. */
  warnOf(env: TopicEnv, peer: Peer, why: ReceiverLags['why']): void {
    if (why === 'behind') this.counters.clearedQueues++;
    else if (why !== 'slow') this.counters.unsentLarge++;
    const { roster } = this.view;
    const name = roster.info(roster.slotOfPeer(peer))?.name;
    if (name !== undefined && this.#warnings.add(env.now, `${why} ${name}`) > 0)
      env.emit({ type: 'receiver-lags', name, why });
  }

  /** True if many events wait behind a missing one, and their log has lately got new ones. */
  isFarBehind(now: number): boolean {
    const log = this.laggingLog;
    return log?.isFarBehind === true && now < this.catchingUpMs + CATCH_UP_MS;
  }

  /** True if the cluster is large and has no zones, because ranges of nodeIds cross all zones. */
  get allowsFanOut(): boolean {
    const { config, roster, zones } = this.view;
    return zones === undefined && roster.live >= config.fanOutMembersMin;
  }

  /** True if the events of this publisher probably travel along a fan-out tree. */
  usesFanOut(origin: OriginLog): boolean {
    return !origin.usesLinks && this.allowsFanOut;
  }
}

/** Catching up ends after two failed fetches, because the missing events may not exist. */
const CATCH_UP_MS = 2 * REPLY_MS_MAX;
/** Minimum time between two warnings about the same member and cause. */
const WARNING_INTERVAL_MS = 60_000;
