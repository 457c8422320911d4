import type { MembershipView } from '../../membership/members/membership-view.ts';
import type { OriginLog } from './origin-log.ts';
import { OriginLogs } from './origin-logs.ts';
import { Overlay } from './overlay/overlay.ts';
import { TopicCounters } from './topic-counters.ts';
import { TracedEvents } from './trace/traced-events.ts';

/** Shared by all parts of the topic feature: stored events, links, traces and counters. */
export class TopicContext {
  readonly view: MembershipView;
  readonly origins: OriginLogs;
  readonly overlay: Overlay;
  readonly traces: TracedEvents;
  readonly counters = new TopicCounters();

  constructor(view: MembershipView) {
    this.view = view;
    this.origins = new OriginLogs(view);
    this.overlay = new Overlay(view);
    this.traces = new TracedEvents(view);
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
