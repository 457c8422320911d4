/**
 * Runs `cluster.everywhere` and `cluster.services` on nodes of a scenario. These have no protocol
 * of their own, so their audits need the classes of the API. Nothing here waits for a promise.
 */
import type { HearsayEvent } from '../../../../cluster/protocol/features.ts';
import type { NodeId } from '../../../../core/index.ts';
import { SILENT } from '../../../../core/logger.ts';
import { FeatureHandle, type FeatureNode } from '../../../../features/kit/feature-handle.ts';
import { Offers } from '../../../../features/services/api/offers.ts';
import { Services } from '../../../../features/services/api/services.ts';
import { fromHeld } from '../../../../features/state/api/changes.ts';
import { Everywhere, type MemberValue } from '../../../../features/state/api/everywhere.ts';
import { memberStates } from '../../../../features/state/api/member-states.ts';
import { OwnState } from '../../../../features/state/api/state.ts';
import { HoldContext } from '../../../../features/kit/hold-context.ts';
import { LockedMap } from '../../../../features/state/api/locked-map.ts';
import { WriteWaits } from '../../../../features/state/api/write-waits.ts';
import { stateFeature } from '../../../../features/state/index.ts';
import { CallCounts } from '../../../../membership/api/diagnostics.ts';
import { LiveMembers } from '../../../../membership/api/live-members.ts';
import { publicMember } from '../../../../membership/api/member.ts';
import { EventRouter, type NodeEvent } from '../../../../membership/api/node-handle.ts';
import { membersFor, type Observed } from '../../../../sim/checkers/checker.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import { CALM_MS } from './call-log.ts';

/** The API of one instance. */
export class Program {
  readonly host: HearsaySimulationHost;
  readonly instance: NodeId;
  readonly events = new EventRouter<HearsayEvent | NodeEvent>();
  readonly everywhere: Everywhere;
  readonly services: Services;
  readonly #simulation: HearsaySimulation;

  constructor(simulation: HearsaySimulation, host: HearsaySimulationHost) {
    this.#simulation = simulation;
    this.host = host;
    this.instance = host.nodeId;
    const node = nodeOf(this);
    const state = new FeatureHandle(node, stateFeature);
    const live = new LiveMembers(node);
    const offers = new Offers(
      node,
      new OwnState(state, new WriteWaits(state, new LockedMap(state, new HoldContext({})))),
      () => simulation.elapsedMs,
      (check, end) => void this.after(0, () => endCheck(check(), end)),
    );
    this.everywhere = new Everywhere(state, live);
    this.services = new Services(node, offers, memberStates(state), undefined, (run) => run());
    const start = (): void => {
      if (host.protocol.member(node.name)?.nodeId === this.instance) offers.start();
      else this.after(JOIN_MS, start);
    };
    this.after(JOIN_MS, start);
  }

  get phase(): 'running' | 'leaving' | 'stopped' {
    if (!this.host.isUp || this.host.nodeId !== this.instance) return 'stopped';
    return this.host.protocol.isLeaving ? 'leaving' : 'running';
  }

  /** Sets a timer that waits during a pause, and ends with the instance. Returns its cancel. */
  after(delayMs: number, callback: () => void): () => void {
    let isCancelled = false;
    const fire = (): void => {
      if (isCancelled || this.phase === 'stopped') return;
      if (this.host.isRunning) callback();
      else this.#simulation.after(PAUSED_MS, fire);
    };
    this.#simulation.after(delayMs, fire);
    return () => void (isCancelled = true);
  }

  now(): number {
    return this.#simulation.elapsedMs;
  }

  /** The values of the live members by name, read from the protocol without any cache. */
  heldValues<T>(key: string): MemberValue<T>[] {
    const { protocol } = this.host;
    const values = [...protocol.allMembers(true)].flatMap((member) => {
      const held = protocol.data.get(member.name, key);
      return held ? [{ member: publicMember(member), value: fromHeld(held) as T }] : [];
    });
    return values.sort((a, b) => (a.member.name < b.member.name ? -1 : 1));
  }
}

/** The programs of one audit. A node that has had one starts it again after each restart. */
export class Programs {
  readonly #simulation: HearsaySimulation;
  readonly #byHost = new Map<HearsaySimulationHost, Program>();
  #usedMs = 0;

  constructor(simulation: HearsaySimulation) {
    this.#simulation = simulation;
    simulation.on((host, event) => {
      if (host.isUp && this.#byHost.has(host)) this.#programOf(host).events.dispatch(event);
    });
  }

  get running(): Program[] {
    return [...this.#byHost.values()].filter(({ phase }) => phase === 'running');
  }

  /** Returns the program of a node for a command. */
  use(host: HearsaySimulationHost): Program {
    this.#usedMs = this.#simulation.elapsedMs;
    return this.#programOf(host);
  }

  /** The programs of each cluster, if there was no fault and no command for long enough. */
  atRest(run: Observed): Program[][] {
    const calmMs = run.elapsedMs - Math.max(run.quietSinceMs ?? Infinity, this.#usedMs);
    if (this.#byHost.size === 0 || calmMs < CALM_MS) return [];
    // A leave ends the quiet time of the run only when the node stops.
    if ([...this.#byHost.values()].some(({ phase }) => phase === 'leaving')) return [];
    const clusters = new Map(membersFor(run, CALM_MS).map(({ cluster, name }) => [name, cluster]));
    return Array.from(new Set(clusters.values()), (cluster) =>
      this.running.filter(({ host }) => clusters.get(host.name) === cluster),
    );
  }

  #programOf(host: HearsaySimulationHost): Program {
    if (this.#byHost.get(host)?.instance !== host.nodeId)
      this.#byHost.set(host, new Program(this.#simulation, host));
    return this.#byHost.get(host)!;
  }
}

function nodeOf(program: Program): FeatureNode {
  const { events, host } = program;
  const { protocol } = host;
  const ignore = (): void => {};
  return {
    name: protocol.info.name,
    get phase() {
      return program.phase;
    },
    get isUsable() {
      return program.phase === 'running';
    },
    last: {
      host,
      protocol,
      isDraining: false,
      get phase() {
        return program.phase;
      },
      get self() {
        return publicMember(protocol.self);
      },
      allMembers: (onlyLive) => [...protocol.allMembers(onlyLive)].map((one) => publicMember(one)),
      member(name) {
        const member = protocol.member(name);
        return member && publicMember(member);
      },
    },
    events,
    platform: program,
    logger: SILENT,
    calls: new CallCounts(),
    listeners: { call: (_, listener, ...args) => void listener(...args), errors: { add: ignore } },
    wrapPromise: (promise) => promise,
    detach: (run) => run(),
    listenToAll: () => ignore,
    warn: ignore,
    warnOfTimeout: ignore,
    warnOfUse: ignore,
  };
}

/** A check of a scenario returns `passes`, `fails` or `hangs`. */
function endCheck(result: unknown, end: (failure: string | undefined) => void): void {
  if (result !== 'hangs') end(result === 'passes' ? undefined : 'it fails');
}

/** Stands for the wait of `join()` for the first sync. Saved state spreads in this time. */
const JOIN_MS = 1000;
/** Interval at which an overdue timer looks whether the pause has ended. */
const PAUSED_MS = 200;
