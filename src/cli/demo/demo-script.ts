/**
 * The steps of the demo. All nodes join and use the cluster. The holder of the lock is killed,
 * declared dead and restarted, then the network is partitioned and heals. After that, or before, a
 * person can take over.
 */
import type { AgentEvent } from '../../agent/client/messages.ts';
import type { NodeId } from '../../core/index.ts';
import { DemoCluster, type DemoNode } from './demo-cluster.ts';
import type { ApplicationFacts } from './demo-messages.ts';
import { showFeatures, type FeatureResult } from './feature-steps.ts';
import { StepWaiter } from './step-waiter.ts';
import type { DemoTexts } from './english.ts';

/** Results. Times are in ms by this process's clock; null if not reached. */
export interface DemoResult extends FeatureResult {
  readonly nodes: number;
  /** Fraction of packets dropped on purpose. */
  readonly loss: number;
  /** From the first start until all nodes knew each other. */
  convergedMs: number | null;
  /** From the kill until another node held the lock. */
  lockPassedMs: number | null;
  /** From the kill to the first suspicion. */
  suspectedMs: number | null;
  /** From the kill until all other nodes knew of the death. */
  detectedMs: number | null;
  /** From the restart until all nodes knew each other again. */
  rejoinedMs: number | null;
  /**
   * From the start of the partition until each half suspected all nodes of the other; without
   * `isFast`, until each half listed them as dead.
   */
  halvesMs: number | null;
  /** From the end of the partition until all nodes knew each other again. */
  healedMs: number | null;
  /** Suspicions of running, reachable nodes. */
  falseSuspicions: number;
}

export interface DemoScriptOptions {
  readonly nodes: number;
  readonly loss: number;
  readonly folder: string;
  readonly texts: DemoTexts;
  /** Shortens the pauses between the steps. */
  readonly isFast: boolean;
  /** Called for each message; `atMs` counts from the start. */
  readonly onMessage: (atMs: number, text: string) => void;
}

export class DemoScript {
  readonly cluster: DemoCluster;
  readonly result: DemoResult;
  /** Latest messages, oldest first. */
  readonly messages: { readonly atMs: number; readonly text: string }[] = [];
  /** Texts for the current and the next step. Functions, because they contain counters. */
  headline: () => string = () => '';
  nextStep: () => string = () => '';
  victim: DemoNode | undefined;
  /** Address of the dashboard, if it is open. */
  url: string | undefined;
  /** True from the start of the partition until all nodes know each other again. */
  #isSplit = false;
  #isTakenOver = false;
  readonly #prepared = Promise.withResolvers<void>();
  readonly #options: DemoScriptOptions;
  readonly #startMs = performance.now();
  readonly #steps: StepWaiter;
  readonly #falseSuspicions = new Set<string>();
  /** Last ended instance of each node, and the time of its end. */
  readonly #endedInstances = new Map<
    DemoNode,
    { readonly nodeId: NodeId; readonly atMs: number }
  >();

  constructor(options: DemoScriptOptions) {
    this.#options = options;
    this.#steps = new StepWaiter(options.texts.summary.failed);
    this.result = {
      nodes: options.nodes,
      loss: options.loss,
      convergedMs: null,
      spreadMs: null,
      cacheLoads: null,
      unlistedMs: null,
      lockPassedMs: null,
      suspectedMs: null,
      detectedMs: null,
      rejoinedMs: null,
      halvesMs: null,
      healedMs: null,
      falseSuspicions: 0,
    };
    this.cluster = new DemoCluster(options.nodes, options.folder, options.loss, {
      handleEvent: (node, notice) => this.#handleEvent(node, notice),
      handleFacts: (node, change) => this.#handleFacts(node, change),
      handleExit: (node) => this.#handleExit(node),
    });
  }

  get elapsedMs(): number {
    return performance.now() - this.#startMs;
  }

  /**
   * Resolves after the last step, or when a person takes over.
   *
   * @throws StepError, StartError
   */
  async play(): Promise<void> {
    await this.#converge();
    await this.#showFeatures();
    this.#prepared.resolve();
    try {
      const victim = this.#killVictim(await this.#chooseVictim());
      await this.#awaitDetection(victim);
      await this.#restartVictim(victim);
      await this.#partitionAndHeal();
    } catch (error) {
      if (!this.#isTakenOver) throw error;
    }
    this.#showCurrentState();
  }

  /** Ends the script, because a person controls the nodes. Waits for the features first. */
  async takeOver(): Promise<void> {
    this.#isTakenOver = true;
    await this.#prepared.promise;
    this.#steps.cancel();
    this.#showCurrentState();
  }

  #showCurrentState(): void {
    const { headline, next } = this.#options.texts;
    const { cluster } = this;
    this.victim = undefined;
    this.headline = () => {
      const [know, running] = [cluster.convergedCount, cluster.running.length];
      return know === running ? headline.idle : headline.joining(know, running);
    };
    this.nextStep = () => next.yours;
  }

  async #converge(): Promise<void> {
    const { texts, nodes } = this.#options;
    const { cluster } = this;
    const [first, ...others] = cluster.nodes;
    if (first === undefined) return;
    this.headline = () => texts.headline.starting(nodes);
    this.nextStep = () => texts.next.joining;
    await this.#start(first);
    this.headline = () => texts.headline.joining(cluster.convergedCount, nodes);
    await Promise.all(others.map(async (node) => this.#start(node)));
    if (nodes > LISTED_MAX) this.report(texts.event.allUp(nodes, texts.duration(this.elapsedMs)));
    await this.#steps.until(texts.next.joining, () => cluster.convergedCount === nodes);
    this.result.convergedMs = Math.round(this.elapsedMs);
    const after = texts.duration(this.elapsedMs);
    this.report(texts.event.converged(after));
    this.headline = () => texts.headline.converged(after);
  }

  async #showFeatures(): Promise<void> {
    const { texts, isFast } = this.#options;
    const { cluster, result } = this;
    const steps = this.#steps;
    const announce = async (next: string): Promise<void> => {
      const endMs = this.elapsedMs + (isFast ? 0 : FEATURE_MS);
      this.nextStep = () => next;
      await steps.until(
        next,
        () => this.elapsedMs >= endMs || this.#isTakenOver || cluster.nodes.some(isDown),
      );
    };
    const conclude = (text: string): void => {
      this.report(text);
      this.headline = () => text;
    };
    this.nextStep = () => texts.next.lock;
    await showFeatures(
      { cluster, result, texts, steps, announce, conclude },
      cluster.nodes[FIRST_VICTIM]!,
    );
  }

  /** Waits some seconds, or until the user kills a process. Returns the next node to kill. */
  async #chooseVictim(): Promise<DemoNode> {
    const { texts, isFast } = this.#options;
    const { nodes } = this.cluster;
    const endMs = this.elapsedMs + (isFast ? FAST_PAUSE_MS : IDLE_MS);
    this.victim = undefined;
    const victim = this.cluster.holder ?? nodes[FIRST_VICTIM]!;
    this.nextStep = () => texts.next.kill(victim.name, Math.ceil((endMs - this.elapsedMs) / 1000));
    const isOver = (): boolean => this.elapsedMs >= endMs || nodes.some(isDown);
    await this.#steps.until(texts.headline.idle, isOver);
    return victim;
  }

  /**
   * Kills the chosen node, unless the user has already killed a process. Returns the killed one.
   */
  #killVictim(chosen: DemoNode): DemoNode {
    const { texts } = this.#options;
    const killed = this.cluster.nodes.find(isDown);
    const victim = killed ?? chosen;
    this.victim = victim;
    if (killed === undefined) {
      this.#endedInstances.set(victim, { nodeId: victim.nodeId, atMs: this.elapsedMs });
      this.cluster.kill(victim);
      this.report(texts.event.killed(victim.name));
    }
    return victim;
  }

  async #awaitDetection(victim: DemoNode): Promise<void> {
    const { texts, isFast } = this.#options;
    const { cluster } = this;
    const { nodeId, atMs } = this.#endedInstances.get(victim) as { nodeId: NodeId; atMs: number };
    const count = (status: 'dead' | 'suspect'): number =>
      cluster.reportedStatuses.count(
        cluster.running.map(({ name }) => name),
        victim.name,
        nodeId,
        status,
      );
    const others = (): number => cluster.running.length;
    const { headline, next } = texts;
    this.headline = () => {
      const [dead, suspect] = [count('dead'), count('suspect')];
      if (dead > 0) return headline.spreading(victim.name, dead, others());
      if (suspect > 0) return headline.suspected(victim.name, suspect, others());
      return headline.killed(victim.name, texts.duration(this.elapsedMs - atMs));
    };
    this.nextStep = () => {
      if (count('dead') > 0) return next.spreading;
      return count('suspect') > 0 ? next.suspected(victim.name) : next.killed;
    };
    await this.#steps.until(texts.legend.dead, () => count('dead') === others());
    this.result.detectedMs = Math.round(this.elapsedMs - atMs);
    const after = texts.duration(this.elapsedMs - atMs);
    this.report(texts.event.deathKnown(victim.name, others(), after));
    this.headline = () => headline.dead(victim.name, after);
    this.nextStep = () => next.lock;
    await this.#steps.until(
      next.lock,
      () => cluster.holder !== undefined || cluster.servers.every(isDown),
    );
    await this.#pause(isFast ? FAST_PAUSE_MS : AFTER_FAILURE_MS, (left) =>
      next.dead(victim.name, left),
    );
  }

  async #restartVictim(victim: DemoNode): Promise<void> {
    const { texts } = this.#options;
    const { cluster } = this;
    const atMs = this.elapsedMs;
    this.report(texts.event.restarted(victim.name));
    this.headline = () => texts.headline.restarting(victim.name);
    this.nextStep = () => texts.next.restarting;
    await cluster.restart(victim);
    await this.#steps.until(
      texts.next.restarting,
      () => cluster.convergedCount === cluster.running.length,
    );
    this.result.rejoinedMs = Math.round(this.elapsedMs - atMs);
    const after = texts.duration(this.elapsedMs - atMs);
    this.report(texts.event.rejoined(victim.name, after));
    this.headline = () => texts.headline.rejoined(victim.name, after);
  }

  /** Partitions the network until each half lists the other as failed. Then ends the partition. */
  async #partitionAndHeal(): Promise<void> {
    const { texts, isFast } = this.#options;
    const { cluster } = this;
    const { headline, next, event } = texts;
    await this.#pause(isFast ? FAST_PAUSE_MS : IDLE_MS, next.split);
    const { running } = cluster;
    const larger = running.slice(0, Math.ceil(running.length / 2));
    const smaller = running.slice(larger.length);
    const names = [larger, smaller].map((half) => half.map(({ name }) => name));
    const [ours = [], theirs = []] = names;
    const cutMs = this.elapsedMs;
    this.victim = undefined;
    this.#isSplit = true;
    this.report(event.cut(ours, theirs));
    this.report(event.rejects);
    await cluster.partition(larger);
    /** Number of nodes that list all of the other half as failed. */
    const countListing = (how: 'dead' | 'lost'): number =>
      running.filter((node) => {
        const others = larger.includes(node) ? smaller : larger;
        return node.state === 'up' && cluster.listsAllFailed(node.name, others, how);
      }).length;
    this.headline = () => headline.split(countListing('dead'), cluster.running.length);
    this.nextStep = () => next.halves;
    const how = isFast ? 'lost' : 'dead';
    await this.#steps.until(next.halves, () => countListing(how) === cluster.running.length);
    this.result.halvesMs = Math.round(this.elapsedMs - cutMs);
    const separatedAfter = texts.duration(this.elapsedMs - cutMs);
    this.report(isFast ? event.lost(separatedAfter) : event.separated(separatedAfter));
    this.headline = () => headline.separated(ours, theirs);
    await this.#pause(isFast ? FAST_PAUSE_MS : AFTER_FAILURE_MS, next.heal);
    const healMs = this.elapsedMs;
    this.report(event.healed);
    await cluster.heal();
    this.headline = () => headline.healing(cluster.convergedCount, cluster.running.length);
    this.nextStep = () => next.healing;
    await this.#steps.until(next.healing, () => cluster.convergedCount === cluster.running.length);
    this.#isSplit = false;
    this.result.healedMs = Math.round(this.elapsedMs - healMs);
    const after = texts.duration(this.elapsedMs - healMs);
    this.report(event.reunited(after));
    this.headline = () => headline.reunited(after);
  }

  /** Waits, and shows the remaining seconds in the text of the next step. */
  async #pause(ms: number, next: (seconds: number) => string): Promise<void> {
    const endMs = this.elapsedMs + ms;
    this.nextStep = () => next(Math.ceil((endMs - this.elapsedMs) / 1000));
    await this.#steps.until(this.#options.texts.headline.idle, () => this.elapsedMs >= endMs);
  }

  async #start(node: DemoNode): Promise<void> {
    await this.cluster.start(node);
    const { texts, nodes } = this.#options;
    if (nodes <= LISTED_MAX) this.report(texts.event.up(node.name, node.pid));
    this.#steps.check();
  }

  #handleEvent(node: DemoNode, notice: AgentEvent): void {
    const { event } = this.#options.texts;
    if (notice.type === 'member-suspected') {
      const { member, accuser, path } = notice;
      const killed = this.victim && this.#endedInstances.get(this.victim);
      if (member.nodeId === killed?.nodeId) {
        this.result.suspectedMs ??= Math.round(this.elapsedMs - killed.atMs);
      } else if (this.#isReachable(member.nodeId)) {
        this.#falseSuspicions.add(`${member.nodeId} ${member.counter}`);
        this.result.falseSuspicions = this.#falseSuspicions.size;
      }
      if (path !== undefined)
        this.#reportAccusation(member.nodeId, event.suspected(accuser, member.name, path));
    } else if (notice.type === 'member-failed' && notice.own) {
      this.#reportAccusation(
        notice.member.nodeId,
        event.declaredDead(node.name, notice.member.name, notice.accusers),
      );
    } else if (notice.type === 'member-refuted') {
      const text = event.refuted(notice.member.name);
      // All nodes report the refutation. Show it once.
      const recent = this.messages.slice(-this.cluster.nodes.length);
      if (!recent.some((message) => message.text === text)) this.report(text);
    }
    this.#steps.check();
  }

  /** Probes and suspicions that began in the partition can end after it. */
  #reportAccusation(accused: NodeId, text: string): void {
    const isHealing = this.#isSplit && !this.#isTakenOver && this.cluster.separated.length === 0;
    const isLate = isHealing && this.#isRunning(accused);
    this.report(isLate ? this.#options.texts.event.late(text) : text);
  }

  #handleFacts({ name }: DemoNode, { holdsLock }: ApplicationFacts): void {
    const { duration, event } = this.#options.texts;
    const { result, victim } = this;
    const killed = victim?.facts.holdsLock === true && this.#endedInstances.get(victim);
    if (holdsLock === true && killed && result.lockPassedMs === null) {
      result.lockPassedMs = Math.round(this.elapsedMs - killed.atMs);
      this.report(event.lockPassed(victim.name, name, duration(result.lockPassedMs)));
    } else if (holdsLock !== undefined) {
      this.report(holdsLock ? event.locked(name) : event.unlocked(name));
    }
    this.#steps.check();
  }

  #handleExit(node: DemoNode): void {
    this.#endedInstances.set(node, { nodeId: node.nodeId, atMs: this.elapsedMs });
    this.report(this.#options.texts.event.ended(node.name));
    this.#steps.check();
  }

  #isReachable(nodeId: NodeId): boolean {
    if (this.#isSplit || this.#isTakenOver) return false; // Unknown.
    return this.#isRunning(nodeId);
  }

  #isRunning(nodeId: NodeId): boolean {
    return this.cluster.running.some((node) => node.nodeId === nodeId);
  }

  report(text: string): void {
    const atMs = this.elapsedMs;
    this.messages.push({ atMs, text });
    if (this.messages.length > HISTORY_MAX) this.messages.shift();
    this.#options.onMessage(atMs, text);
  }
}

function isDown(actor: DemoNode): boolean {
  return actor.state === 'down';
}

/** Not the first node, because viewers could think that it has a special role. */
const FIRST_VICTIM = 2;
/** With more nodes, a message for each start would fill the screen. */
const LISTED_MAX = 10;
const HISTORY_MAX = 200;
/** Time for viewers to read the screen. */
const IDLE_MS = 4000;
const FEATURE_MS = 2500;
const AFTER_FAILURE_MS = 5000;
const FAST_PAUSE_MS = 500;
