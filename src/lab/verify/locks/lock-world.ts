/** Processes that take locks and run jobs on the simulator's machines, and the faults of both. */
import { Xoshiro128, type Address, type HostEvent } from '../../../core/index.ts';
import type { LockEvent, LockMembers, LockMessage } from '../../../features/locks/contract/env.ts';
import { LockFeature } from '../../../features/locks/protocol.ts';
import type { Violation } from '../../../sim/checkers/checker.ts';
import type { CpuModel } from '../../../sim/cpu/cpu-model.ts';
import { Simulation } from '../../../sim/simulation.ts';
import { Choices } from '../../basics/scenario-choices.ts';
import type { Overloads } from '../search/overloads.ts';
import { DnsSource, FolderSource, NO_SOURCE, SeedsSource, TableSource } from './list-sources.ts';
import type { ListSource } from './list-sources.ts';
import {
  LockHistory,
  type BrokenPromise,
  type Party,
} from '../../designs/hearsay/audits/lock-history.ts';
import { LockNetwork, namesOf } from './lock-network.ts';
import { LockProcess, type Ending, type Machine, type Release } from './lock-process.ts';
import { LockProgram, SINGLETON, type ProgramContext } from './lock-program.ts';
import { locksOnly } from './locks-only.ts';
import { SimReferee } from '../../designs/hearsay/audits/sim-referee.ts';

export type SourceName = 'dns' | 'seeds' | 'one-machine' | 'table' | 'none';

export interface LockWorldOptions {
  readonly seed: number;
  readonly source: SourceName;
  /** Of the first processes. Default: `voters`. */
  readonly release?: Release | undefined;
  /** Makes the locks of the last release. */
  readonly createOldLocks?: ((members: LockMembers) => LockFeature) | undefined;
  /** True if all addresses have one IP, so that refusals count. Default: only on one machine. */
  readonly sharesIp?: boolean | undefined;
  /** Number of addresses. Default 48. */
  readonly machines?: number;
  /** Default: computing is free. */
  readonly overloads?: Overloads | undefined;
  /** Gets each line of a readable trace. */
  readonly trace?: ((atMs: number, text: string) => void) | undefined;
}

/** A leader is about to send its first write, or the first one with other voters. */
export type Moment = 'founded' | 'elected' | 'voters';

export class LockWorld implements ProgramContext {
  readonly simulation;
  readonly choices: Choices;
  /** A stream of their own, so that firewalls leave the other faults of a seed as they are. */
  readonly firewallChoices: Choices;
  readonly overloads: Overloads | undefined;
  readonly cpu: CpuModel | undefined;
  readonly network: LockNetwork;
  readonly source: ListSource;
  readonly referee: SimReferee;
  /** Of the processes that start from now on. */
  release: Release;
  readonly history = new LockHistory((...broken) => this.#handleBroken(...broken));
  readonly machines: Machine[] = [];
  /** Processes that have not ended, oldest first. */
  live: readonly LockProcess[] = [];
  /** False if no process knows a member. That leaves all the work to the list. */
  hasMembers = false;
  isBusy = false;
  isSleepy = false;
  /** False if the referee's record may be deleted, which only short leases survive. */
  hasLongLeases = false;
  stopMs = 0;
  /** It may cut the network at once. Other faults must wait for the end of the handler. */
  onMoment: ((leader: LockProcess, moment: Moment) => void) | undefined;
  /** The first one. It ends the run. */
  violation: Violation | undefined;
  /** True if a founding had clocks that were behind. Then tokens may fall and jobs repeat. */
  hadClocksBehind = false;
  /** True if a token fell or a job repeated for that reason. */
  isExcused = false;
  readonly counts = { processes: 0, elections: 0, foundings: 0, grants: 0, jobs: 0 };
  /** Number of leases that have ended while their function ran. */
  lostLeases = 0;
  readonly log: ((text: string) => void) | undefined;
  readonly #programs = new Map<LockProcess, LockProgram>();
  readonly #isOneMachine: boolean;
  readonly #createOldLocks: LockWorldOptions['createOldLocks'];
  /** Free machines, the longest unused first. */
  readonly #free = new Set<Machine>();
  readonly #lastWrites = new Map<number, Extract<LockMessage, { type: 'lock-write' }>>();
  /** Latest time that a stepped clock has shown, after the start. */
  #aheadMs = -Infinity;
  /** Time until which a clock was set back. */
  #behindUntilMs = -Infinity;

  constructor(options: LockWorldOptions) {
    const { seed, source, release = 'voters', machines = MACHINES, trace } = options;
    const network = { latency: LATENCY };
    // The codecs take time, so messages travel as objects in most runs.
    const wire = seed % 4 === 1;
    this.overloads = options.overloads;
    this.cpu = this.overloads?.cpu(PROCESSES_MAX);
    const simulation = new Simulation({ design: locksOnly, seed, network, wire, cpu: this.cpu });
    this.simulation = simulation;
    this.choices = new Choices(new Xoshiro128(seed, 'locks'));
    this.firewallChoices = new Choices(new Xoshiro128(seed, 'firewalls'));
    this.log = trace && ((text) => trace(simulation.elapsedMs, text));
    this.network = new LockNetwork(simulation, this.machines, this.log);
    this.#isOneMachine = source === 'one-machine';
    this.#createOldLocks = options.createOldLocks;
    this.release = release;
    this.referee = new SimReferee(simulation, this.choices, !this.#isOneMachine);
    const { sharesIp = this.#isOneMachine } = options;
    for (let i = 0; i < machines; i++) this.#addMachine(sharesIp ? addressOnOneIp(i) : undefined);
    this.source = this.#createSource(source);
    simulation.observeMessages({
      handleSend: (message, _bytes, node) => this.#handleSend(message as LockMessage, node),
      handleReceipt: () => {},
    });
    this.#correctClocks();
  }

  get elapsedMs(): number {
    return this.simulation.elapsedMs;
  }

  get hasOldRelease(): boolean {
    return this.#createOldLocks !== undefined;
  }

  /** The leader of the highest term. */
  get leader(): LockProcess | undefined {
    const leaders = this.live.filter(({ locks }) => locks.isLeader);
    return leaders.sort((a, b) => b.locks.node.term - a.locks.node.term)[0];
  }

  /** The running holder of the singleton. */
  get holder(): LockProcess | undefined {
    return this.history.holderOf(SINGLETON) as LockProcess | undefined;
  }

  programOf(process: LockProcess): LockProgram {
    return this.#programs.get(process)!;
  }

  after(delayMs: number, run: () => void): void {
    this.simulation.after(delayMs, run);
  }

  /** Runs up to a time after the start, or up to a violation. */
  runUntil(atMs: number, observe?: () => void): void {
    const isOver = (): boolean => {
      observe?.();
      return this.violation !== undefined;
    };
    this.simulation.runUntil(isOver, Math.max(0, atMs - this.elapsedMs));
  }

  runFor(ms: number): void {
    this.runUntil(this.elapsedMs + ms);
  }

  startSome(count: number): LockProcess[] {
    return Array.from({ length: count }, () => this.start());
  }

  /** Starts a process: by default on a free seed, or else on the longest unused machine. */
  start(machine = this.#nextMachine()): LockProcess {
    this.#free.delete(machine);
    machine.host.restart();
    const { release } = this;
    const process = new LockProcess(
      `p${++this.counts.processes}`,
      machine,
      release,
      this.simulation,
    );
    const program = new LockProgram(process, this);
    machine.process = process;
    this.#correctClock(machine);
    this.live = [...this.live, process];
    this.#programs.set(process, program);
    this.log?.(`${process.name} starts at ${machine.host.address} with the "${release}" release`);
    const list = this.source.add(process);
    process.call((locks, env) => locks.start(env, { list, hasReferee: release === 'referee' }));
    program.start();
    return process;
  }

  /** Sets `release`, and starts a process. Without the old code, `voters` stands in for it. */
  startAs(release: Release): LockProcess {
    this.release = release === 'old' && !this.hasOldRelease ? 'voters' : release;
    return this.start();
  }

  /** As SIGKILL does. */
  kill(process: LockProcess, ending: Ending): void {
    if (!process.isUp) return;
    this.log?.(`${process.name} is killed (mode: ${ending})`);
    const type = ending === 'loses-power' && !this.#isOneMachine ? 'power-off' : 'crash';
    this.simulation.apply({ type, node: process.machine.host.name });
    this.#handleEnd(process, ending);
    if (!this.hasMembers || type !== 'crash') return;
    for (const other of this.live) {
      other.after(CRASH_NEWS_MS, () =>
        other.call((locks, env) => locks.handleFailure(env, process.nodeId)),
      );
    }
  }

  /** Delays the messages that a process sends or is sent from now on. */
  slow({ machine }: LockProcess, byMs: number): void {
    this.simulation.apply({ type: 'slow', node: machine.host.name, byMs });
  }

  /** Limits machines to a share of a core. It also applies to their later processes. */
  throttle(machines: readonly Machine[], quota: number): void {
    this.log?.(`the CPU quota of ${namesOf(machines)} is now ${quota}`);
    for (const machine of machines) {
      machine.stretchMs = quota < 1 ? STRETCH_MS / quota : 0;
      this.simulation.apply({ type: 'throttle', node: machine.host.name, quota });
    }
  }

  deleteRecord(): void {
    this.log?.("the referee's record is deleted");
    this.referee.record = undefined;
  }

  /** As SIGTERM does: the process leaves, and is killed if that takes too long. */
  terminate(process: LockProcess, ending: Ending): void {
    if (!process.isUp || process.leavesAs !== undefined) return;
    this.log?.(`${process.name} is told to leave`);
    process.leavesAs = ending;
    this.after(GRACE_MS, () => this.kill(process, ending));
    process.run(() => this.programOf(process).leave());
  }

  pause(process: LockProcess, forMs: number): void {
    if (!process.isRunning) return;
    const node = process.machine.host.name;
    this.log?.(`${process.name} is paused`);
    this.simulation.apply({ type: 'pause', node });
    this.after(forMs, () => {
      if (!process.isUp) return;
      this.log?.(`${process.name} resumes`);
      const resume = (): void => this.simulation.apply({ type: 'resume', node });
      const check = (): void => this.history.checkResumed(process);
      if (this.cpu !== undefined) return process.resumeSlowly(resume, check);
      process.resume(resume);
      check();
    });
  }

  /** Sets a wall clock wrong for a time. The processes of one machine share theirs. */
  stepClock({ machine, name }: LockProcess, byMs: number, forMs: number): void {
    const set = (stepMs: number): void => {
      this.log?.(`${name}'s clock is now off by ${stepMs} ms`);
      for (const each of this.#isOneMachine ? this.machines : [machine]) {
        each.stepMs = stepMs;
        this.#correctClock(each);
      }
    };
    const endMs = this.elapsedMs + forMs;
    if (byMs > 0) this.#aheadMs = Math.max(this.#aheadMs, endMs + byMs);
    else this.#behindUntilMs = Math.max(this.#behindUntilMs, endMs);
    set(byMs);
    this.after(forMs, () => set(0));
  }

  /** True while a clock is behind a time that some clock has shown, by a step. */
  get areClocksBehind(): boolean {
    return this.elapsedMs < Math.max(this.#aheadMs, this.#behindUntilMs) + ANSWER_AGE_MS_MAX;
  }

  /** Passes the singleton on until the leader holds it, or another process does. */
  placeHolder(isAtLeader: boolean): void {
    for (let i = 0; i < this.live.length; i++) {
      const { holder } = this;
      if (holder === undefined || (holder === this.leader) === isAtLeader) return;
      this.programOf(holder).release(SINGLETON);
      this.runFor(50);
    }
  }

  #addMachine(address: Address | undefined): void {
    const { choices, simulation } = this;
    const node = `m${this.machines.length}`;
    const live = () =>
      this.hasMembers ? this.network.liveMembers(machine, [...this.#programs.keys()]) : [];
    const createLocks = (members: LockMembers): LockFeature =>
      this.release === 'old' ? this.#createOldLocks!(members) : new LockFeature(members);
    const machine: Machine = {
      host: simulation.add(
        node,
        { live, createLocks, stretch: (ms) => ms + machine.stretchMs },
        { idle: true, ...(address && { address }) },
      ),
      rate: this.#isOneMachine ? 1 : choices.pick(RATES),
      skewMs: this.#isOneMachine ? 0 : choices.between(-SKEW_MS_MAX, SKEW_MS_MAX),
      stepMs: 0,
      stretchMs: 0,
      process: undefined,
    };
    if (machine.rate !== 1) simulation.apply({ type: 'drift', node, rate: machine.rate });
    machine.host.on((event) => this.#handleEvent(machine.process!, event));
    this.machines.push(machine);
    this.#free.add(machine);
  }

  #createSource(name: SourceName): ListSource {
    if (name === 'none') return NO_SOURCE;
    if (name === 'dns') return new DnsSource(this.simulation, this.choices);
    if (name === 'table') return new TableSource(this.simulation, this.choices);
    if (name === 'one-machine') return new FolderSource(this.simulation);
    const seeds = this.machines.slice(0, SEEDS);
    // The machine of a seed is on, and refuses connections until its process starts.
    for (const { host } of seeds) {
      host.restart();
      host.stop();
    }
    return new SeedsSource(seeds);
  }

  #nextMachine(): Machine {
    const seeds = this.source instanceof SeedsSource ? this.source.seeds : [];
    const [unused] = this.#free;
    return seeds.find((seed) => this.#free.has(seed)) ?? unused!;
  }

  /** As NTP does: wall clocks stay near the true time, although steady clocks drift. */
  #correctClocks(): void {
    for (const { machine } of this.live) this.#correctClock(machine);
    this.after(CORRECTION_MS, () => this.#correctClocks());
  }

  #correctClock({ host, rate, skewMs, stepMs }: Machine): void {
    const byMs = skewMs + stepMs - (rate - 1) * this.elapsedMs - host.wallSkewMs;
    if (byMs !== 0) this.simulation.apply({ type: 'wall-jump', node: host.name, byMs });
  }

  #handleEnd(process: LockProcess, ending: Ending): void {
    const { machine } = process;
    const isSilent = ending !== 'refuses' && !this.#isOneMachine;
    if (isSilent) this.simulation.apply({ type: 'power-off', node: machine.host.name });
    process.endMs = this.elapsedMs;
    machine.process = undefined;
    this.#free.add(machine);
    this.live = this.live.filter((other) => other !== process);
    this.source.remove(process, ending);
  }

  #handleEvent(process: LockProcess, event: LockEvent | HostEvent): void {
    const { counts, log } = this;
    if (event.type === 'stopped') {
      log?.(`${process.name} has left`);
      return this.#handleEnd(process, process.leavesAs!);
    }
    if (event.type === 'lock-leader-elected') {
      log?.(
        `${process.name} ${event.isFounding ? 'bootstraps' : 'is elected in'} term ${event.term}`,
      );
      counts[event.isFounding ? 'foundings' : 'elections']++;
      this.hadClocksBehind ||= event.isFounding && this.areClocksBehind;
    } else if (event.type === 'lock-referee-asked') {
      // Without a ledger in the record, tokens and jobs rely on the clocks, as in a founding.
      const isKnown = process.locks.keeper!.reading?.record.ledger !== undefined;
      this.hadClocksBehind ||= event.text !== undefined && !isKnown && this.areClocksBehind;
      this.referee.ask(process, event);
    } else if (event.type === 'lock-referee-taken') {
      log?.(`${process.name} claims the referee's record in term ${event.term}`);
      counts.elections++;
      this.onMoment?.(process, 'elected');
    } else if (event.type === 'lock-voters-changed') {
      log?.(`${process.name} sets the voters to ${this.#votersOf(process)}`);
    } else if (event.type === 'lock-granted') counts.grants++;
    else if (event.type === 'lock-lost') this.lostLeases++;
    else if (event.type === 'lock-job-decided' && event.result === 'ran') counts.jobs++;
    this.programOf(process).handleEvent(event as LockEvent);
  }

  #votersOf({ locks }: LockProcess): string {
    const nameOf = (nodeId: string): string | undefined =>
      [...this.#programs.keys()].find((process) => process.nodeId === nodeId)?.name;
    return locks.node.record.voters.map(({ nodeId }) => nameOf(nodeId)).join(' ');
  }

  #handleSend(message: LockMessage, node: number): void {
    if (message.type !== 'lock-write') return;
    const last = this.#lastWrites.get(node);
    const { term, record } = message;
    if (last?.term === term && last.record.voters === record.voters) return;
    this.#lastWrites.set(node, message);
    const start = record.version === 1 ? 'founded' : 'elected';
    this.onMoment?.(this.machines[node]!.process!, last?.term === term ? 'voters' : start);
  }

  #handleBroken(checker: BrokenPromise, { name }: Party, text: string): void {
    const isExcused = checker !== 'two-holders' && this.hadClocksBehind;
    this.log?.(
      `${isExcused ? 'tolerated after a bootstrap with skewed clocks' : 'VIOLATION'}: ${text}`,
    );
    if (isExcused) this.isExcused = true;
    else this.violation ??= { checker, atMs: this.elapsedMs, node: name, text };
  }
}

/** A round trip takes 1 ms. */
export const LATENCY = { type: 'uniform', minMs: 0.3, maxMs: 0.7 } as const;
/** Twice the largest cluster, and some more. */
const MACHINES = 48;
const SEEDS = 3;
/** Shared cores suffice for this many, because they also last through the recovery. */
export const PROCESSES_MAX = 20;
/** Divided by the quota, it stands in for the stretch that membership measures: up to 16 s. */
const STRETCH_MS = 32;
/** Steady clocks may err by 1 %. */
const RATES = [0.99, 1, 1.01];
/** With the drift between two corrections, wall clocks differ by less than 1 s. */
const SKEW_MS_MAX = 400;
const CORRECTION_MS = 5000;
/** A founding uses the clocks in the answers of one round. Skew adds another second. */
const ANSWER_AGE_MS_MAX = 2000;
/** Time in which membership finds a crash. */
const CRASH_NEWS_MS = 250;
/** Time from SIGTERM to SIGKILL. */
const GRACE_MS = 5000;

function addressOnOneIp(index: number): Address {
  return `10.0.0.1:${7001 + index}`;
}
