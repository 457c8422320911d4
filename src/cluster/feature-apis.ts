import type { ClusterOptions } from './options/join-cluster-options.ts';
import { OwnerHistory } from '../features/kit/owner-history.ts';
import { ReceiveApi } from '../features/send/api/receive.ts';
import { SendApi } from '../features/send/api/send.ts';
import { Everywhere } from '../features/state/api/everywhere.ts';
import { memberStates } from '../features/state/api/member-states.ts';
import { Departure } from './departure.ts';
import type { Instances } from './instances.ts';
import { LiveMembers } from '../membership/api/live-members.ts';
import { Members } from '../membership/api/members.ts';
import { QueriesApi } from '../features/queries/api/queries.ts';
import { RunOnceApi } from '../features/run-once/api.ts';
import { HoldContext } from '../features/kit/hold-context.ts';
import { LockedMap } from '../features/state/api/locked-map.ts';
import { SharedMap } from '../features/state/api/shared-map.ts';
import { OwnState } from '../features/state/api/state.ts';
import { PublishQueue } from '../features/topics/api/publish-queue.ts';
import { TopicListeners } from '../features/topics/api/topic-listeners.ts';
import { WriteWaits } from '../features/state/api/write-waits.ts';
import { FeatureHandle } from '../features/kit/feature-handle.ts';
import { queriesFeature } from '../features/queries/index.ts';
import { runOnceFeature } from '../features/run-once/index.ts';
import { sendFeature } from '../features/send/index.ts';
import type { StateHandle } from '../features/state/api/key-value-view.ts';
import { stateFeature } from '../features/state/index.ts';
import { topicsFeature } from '../features/topics/index.ts';
import type { TopicFeature } from '../features/topics/protocol.ts';
import { LeaderJobs } from '../features/locks/api/jobs.ts';
import { LockNode } from '../features/locks/api/lock-node.ts';
import { LocksApi } from '../features/locks/api/locks.ts';
import { Caches } from '../features/cache/api/caches.ts';
import { cacheFeature } from '../features/cache/index.ts';
import { Arrival } from './arrival.ts';
import { locksFeature } from '../features/locks/index.ts';
import { Servers } from '../features/services/api/servers.ts';
import { Offers } from '../features/services/api/offers.ts';
import { Services } from '../features/services/api/services.ts';
import { CALLS_QUERY } from '../features/services/calls/report.ts';

/**
 * Creates the objects to which `Cluster` passes its calls. They get the events of the node in the
 * order of their creation.
 */
export class FeatureApis {
  readonly members: Members;
  readonly ownState: OwnState;
  readonly map: SharedMap;
  readonly everywhere: Everywhere;
  readonly services: Services;
  readonly live: LiveMembers;
  readonly send: SendApi;
  readonly receive: ReceiveApi;
  readonly ownerHistory: OwnerHistory;
  readonly caches: Caches;
  readonly runOnce: RunOnceApi;
  readonly lockNode: LockNode;
  readonly locks: LocksApi;
  readonly departure: Departure;
  readonly arrival: Arrival;
  readonly queries: QueriesApi;
  readonly state: StateHandle;
  readonly topics: FeatureHandle<TopicFeature>;
  readonly topicListeners: TopicListeners;
  readonly publishQueue: PublishQueue;

  /** @param cluster the key under which adapters find the caches and the departure */
  constructor(cluster: object, node: Instances, options: ClusterOptions) {
    const { platform } = node;
    this.queries = new QueriesApi(new FeatureHandle(node, queriesFeature), {
      ...platform.builtInAnswers,
      [CALLS_QUERY]: ({ payload }) => this.services.report(payload),
    });
    this.topics = new FeatureHandle(node, topicsFeature);
    this.topicListeners = new TopicListeners(this.topics);
    this.publishQueue = new PublishQueue(this.topics);
    const direct = new FeatureHandle(node, sendFeature);
    this.receive = new ReceiveApi(direct, platform.builtInHandlers);
    this.send = new SendApi(direct, this.receive);
    this.ownerHistory = new OwnerHistory(node);
    this.caches = new Caches(cluster, new FeatureHandle(node, cacheFeature));
    this.state = new FeatureHandle(node, stateFeature);
    const holds = new HoldContext(platform);
    const locked = new LockedMap(this.state, holds);
    this.lockNode = new LockNode(new FeatureHandle(node, locksFeature), platform, node, locked);
    this.locks = new LocksApi(this.lockNode, holds);

    const jobs = new LeaderJobs(this.lockNode);
    this.runOnce = new RunOnceApi(new FeatureHandle(node, runOnceFeature), jobs, () =>
      platform.now(),
    );
    this.live = new LiveMembers(node);
    this.members = new Members(
      (onlyLive, where) => node.last?.allMembers(onlyLive, where) ?? [],
      (member) => node.last?.member(member),
      () => node.last?.live ?? 0,
      this.live,
    );
    const waits = new WriteWaits(this.state, locked);
    this.ownState = new OwnState(this.state, waits);
    this.map = new SharedMap(this.state, waits, locked);
    this.everywhere = new Everywhere(this.state, this.live);
    const offers = new Offers(node, this.ownState, () => platform.now());
    this.arrival = new Arrival(node, this.lockNode, offers, options);
    const maySend = (member: string, name: string): boolean =>
      node.last!.protocol.permits(member, 'send', name);
    const servers = new Servers({ node, offers, gates: this.receive, maySend });
    const calls = { servers, messenger: this.send, history: this.ownerHistory };
    this.services = new Services(node, offers, memberStates(this.state), calls);
    const { locks, lockNode, receive, runOnce, services, state } = this;
    const timeoutMs = options.leaveTimeoutMs;
    const parts = { node, locks, lockNode, offers, receive, runOnce, services, state, timeoutMs };
    this.departure = new Departure(cluster, parts);
  }
}
