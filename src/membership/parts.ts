import type { FeatureHooks } from './contract/env.ts';
import { AbsenceDetector } from './local-condition/absence-detector.ts';
import type { Discovery } from './joining/discovery.ts';
import { JoinClient } from './joining/join-client.ts';
import { JoinServer } from './joining/join-server.ts';
import { Lifecycle } from './joining/lifecycle.ts';
import { PeerSnapshot } from './joining/peer-snapshot.ts';
import { PushPull } from './dissemination/push-pull.ts';
import { PushPullScheduler } from './dissemination/push-pull-scheduler.ts';
import { Reconnector } from './discovery/reconnector.ts';
import { SeedAddresses } from './discovery/seed-addresses.ts';
import type { MembershipView } from './swim/membership-view.ts';
import type { SavedMembership } from './contract/saved-records.ts';
import { PingRequestHandler } from './swim/ping-request-handler.ts';
import { PingSender } from './swim/ping-sender.ts';
import { Prober } from './swim/prober.ts';
import { FinalProbe } from './swim/final-probe.ts';
import { WatchedMembers } from './crash-evidence/watched-members.ts';
import { StreamCheck } from './fallback/stream-check.ts';
import { UdpFallback } from './fallback/udp-fallback.ts';
import { CrashDetector } from './crash-evidence/crash-detector.ts';
import { ConditionMonitor } from './local-condition/condition-monitor.ts';
import { LastSurvivor } from './mass-failure/last-survivor.ts';
import { MassFailureDetector } from './mass-failure/mass-failure-detector.ts';
import { LostMachineDetector } from './lost-machines/lost-machine-detector.ts';

/** Creates the parts of the membership protocol, and connects them with each other. */
export class Parts {
  // The fields that every event reads come first, so that they share a cache line.
  readonly view: MembershipView;
  readonly prober: Prober;
  readonly condition: ConditionMonitor;
  readonly watchedMembers: WatchedMembers;
  readonly streamCheck: StreamCheck;
  readonly absenceDetector: AbsenceDetector;
  /** Undefined without the option `lostAfterMs`. */
  readonly lostMachines: LostMachineDetector | undefined;
  readonly lastSurvivor: LastSurvivor;
  readonly lifecycle: Lifecycle;
  readonly pingSender: PingSender;
  readonly udpFallback: UdpFallback;
  readonly pingRequests: PingRequestHandler;
  readonly finalProbe: FinalProbe;
  readonly crashes: CrashDetector;
  readonly massFailure: MassFailureDetector;
  readonly pushPull: PushPull;
  readonly scheduler: PushPullScheduler;
  readonly addresses: SeedAddresses;
  readonly joinClient: JoinClient;
  readonly joinServer: JoinServer;
  readonly reconnector: Reconnector;
  readonly peerSnapshot: PeerSnapshot;
  /** Undefined until the node is given its sources. */
  discovery: Discovery | undefined;
  /** Returns the features, and creates them on first use. */
  readonly useFeatures: () => FeatureHooks;

  constructor(view: MembershipView, saved: SavedMembership, useFeatures: () => FeatureHooks) {
    this.view = view;
    this.useFeatures = useFeatures;
    this.pingSender = new PingSender(view);
    this.udpFallback = new UdpFallback(view, this.pingSender);
    view.packetChecks = this.udpFallback;
    this.pingRequests = new PingRequestHandler(view, this.pingSender);
    this.prober = new Prober(view, this.pingSender);
    this.finalProbe = new FinalProbe(view, this.pingSender);
    this.condition = new ConditionMonitor(view, this.pingSender, this.finalProbe);
    this.crashes = new CrashDetector(view, this.prober, this.pingRequests);
    this.massFailure = new MassFailureDetector(view, this.prober);
    view.consult(this);
    this.lastSurvivor = new LastSurvivor(view, this.pingSender);
    if (view.config.lostAfterMs > 0)
      this.lostMachines = new LostMachineDetector(view, this.prober, this.pingSender);
    view.silenceReports = this.lostMachines;
    this.watchedMembers = new WatchedMembers(view);
    view.watchers = this.watchedMembers;
    this.streamCheck = new StreamCheck(view);
    this.absenceDetector = new AbsenceDetector(view, this.condition);
    this.pushPull = new PushPull(view);
    this.scheduler = new PushPullScheduler(view, this.pushPull);
    view.bursts = this.scheduler;
    this.addresses = new SeedAddresses(view);
    this.joinClient = new JoinClient(view, this.addresses);
    this.joinServer = new JoinServer(view, this.pingSender, this.pushPull, this.addresses);
    this.reconnector = new Reconnector(view, this.addresses, this.pushPull);
    this.peerSnapshot = new PeerSnapshot(view, this.addresses, saved);
    this.lifecycle = new Lifecycle(this);
  }
}
