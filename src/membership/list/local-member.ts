/** The local member: its generation, incarnation, address and tags. No other file changes them. */
import {
  aliveUpdate,
  changedUpdate,
  INCARNATION_MAX,
  makeMemberInfo,
  GENERATION_MAX,
} from '../members/member-info.ts';
import type { MemberInfo, MemberUpdate, Tags, Streams } from '../members/member-info.ts';
import { type DisablingTrouble, qualityOf, type Quality } from '../members/quality.ts';
import { coverageMark, NOBODY, type Address } from '../../core/index.ts';
import { memberInfoBytes } from '../wire/member-codec.ts';
import type { HearsayConfig } from '../contract/config.ts';
import { AHEAD_MS_MAX } from './cluster-clock.ts';
import type { MembershipEnv } from '../contract/env.ts';
import { encodeGeneration } from '../contract/saved-records.ts';
import type { ProcessSharedData } from '../contract/process-shared-data.ts';
import { inlineTags } from '../wire/tags.ts';
import { Signer } from '../identity/signer.ts';

export class LocalMember {
  readonly name: string;
  readonly #shared: ProcessSharedData;
  currentUpdate: MemberUpdate;
  /** Undefined without identities. */
  signer: Signer | undefined;
  /** True once a member with the cluster time accepted this node, or took over its time. */
  isClockConfirmed = false;
  /** Monotonic clock at the start of this instance. */
  startedMs = 0;
  /** Lowest generation above the one saved by the previous instance. */
  #generationMin = 0;
  #savedGeneration = -1;
  #tags: Tags;
  #trouble: DisablingTrouble | undefined;

  constructor(config: HearsayConfig, shared: ProcessSharedData) {
    this.name = config.name;
    this.#shared = shared;
    this.#tags = config.tags;
    this.signer = config.identity && new Signer(config.identity, config.name, shared);
    this.currentUpdate = aliveUpdate(
      withBytes({
        name: config.name,
        nodeId: '',
        peer: NOBODY,
        generation: 0,
        firstGeneration: 0,
        incarnation: 0,
        streams: config.streams,
        tags: inlineTags(config.tags),
        slot: -1,
      }),
    );
  }

  get info(): MemberInfo {
    return this.currentUpdate.info;
  }

  /** Sets a generation above the saved one. Broadcasts nothing yet. */
  start(env: MembershipEnv, savedGeneration: number | undefined): void {
    this.startedMs = env.now;
    this.#generationMin = savedGeneration === undefined ? 0 : nextGeneration(savedGeneration);
    const generation = Math.max(Math.floor(env.wallMs), this.#generationMin);
    const nodeId = this.#shared.book.nodeIdOf(env.self);
    this.#setInfo({ peer: env.self, nodeId, generation, firstGeneration: generation });
  }

  /** Raises the generation above that of another instance of this name; keeps `firstGeneration`. */
  raiseGenerationAbove(generation: number): void {
    if (generation < this.info.generation) return;
    coverageMark('start-raised');
    this.#setInfo({ generation: nextGeneration(generation) });
  }

  /**
   * Sets generation and `firstGeneration` when a seed accepts this node. Ignores a local clock that
   * is more than a day ahead of the cluster, because other members would reject that generation.
   *
   * @param generation the latest one known of this name
   * @param clusterMs the cluster time; 0 if it is unknown
   */
  startGenerationAbove(generation: number, streams: Streams, clusterMs: number): void {
    const isAhead = (generationMs: number): boolean =>
      clusterMs > 0 && generationMs > clusterMs + AHEAD_MS_MAX;
    this.isClockConfirmed = clusterMs > 0;
    // No other member has accepted a generation that was saved while the clock was wrong.
    const generationMin = isAhead(this.#generationMin) ? 0 : this.#generationMin;
    if (isAhead(this.info.generation)) {
      const corrected = Math.max(clusterMs, generationMin);
      this.#setInfo({ generation: corrected, firstGeneration: corrected });
    }
    this.raiseGenerationAbove(generation);
    this.#setInfo({ firstGeneration: this.info.generation });
    // Raises the incarnation, because a node that joins at the same time may know the old info.
    if (streams !== this.info.streams) this.changeInfo({ streams });
  }

  /**
   * Outranks an earlier instance that this node replaces: in a name conflict, the lower
   * `firstGeneration` wins.
   */
  replace({ peer, firstGeneration }: MemberInfo): void {
    const { book } = this.#shared;
    const isRestart = book.addressOf(peer) === book.addressOf(this.info.peer);
    if (isRestart || firstGeneration > this.info.firstGeneration) return;
    coverageMark('instance-replaced');
    const firstOfBoth = Math.max(0, firstGeneration - 1);
    this.#raiseIncarnation(this.info.incarnation, { firstGeneration: firstOfBoth });
  }

  /** Raises the incarnation above that of a suspicion. */
  refute(incarnation: number, streams: Streams): void {
    this.#raiseIncarnation(Math.max(this.info.incarnation, incarnation), { streams });
  }

  setTags(tags: Tags, quality = qualityOf(this.info)): void {
    this.#tags = { ...tags };
    this.changeInfo({ tags: inlineTags(tags, quality, this.#trouble) });
  }

  setQuality(quality: Quality): void {
    this.setTags(this.#tags, quality);
  }

  setTrouble(trouble: DisablingTrouble | undefined): void {
    this.#trouble = trouble;
    this.setTags(this.#tags);
  }

  changeInfo(changes: { readonly tags?: Tags; readonly streams?: Streams }): void {
    this.#raiseIncarnation(this.info.incarnation, changes);
  }

  /** Takes over the address in `env.self`. Returns false if it is unchanged. */
  changeAddress(env: MembershipEnv): boolean {
    if (this.info.peer === env.self) return false;
    this.#raiseIncarnation(this.info.incarnation, { peer: env.self });
    return true;
  }

  leave(): void {
    this.currentUpdate = { ...this.currentUpdate, status: 'left' };
    if (this.signer !== undefined) this.#setInfo({}); // Signs the new status.
  }

  /** Takes over the equal object that the process shares, so that comparisons are fast. */
  intern(info: MemberInfo): void {
    this.currentUpdate = changedUpdate(this.currentUpdate, { info });
  }

  saveGeneration(env: MembershipEnv): void {
    const { generation } = this.info;
    if (generation === this.#savedGeneration) return;
    env.save(encodeGeneration(generation), true);
    this.#savedGeneration = generation;
  }

  #raiseIncarnation(incarnation: number, changes: Partial<MemberInfo>): void {
    if (incarnation < INCARNATION_MAX) this.#setInfo({ ...changes, incarnation: incarnation + 1 });
    else
      this.#setInfo({
        ...changes,
        incarnation: 0,
        generation: nextGeneration(this.info.generation),
      });
  }

  #setInfo(changes: Partial<MemberInfo>): void {
    const changed = { ...this.info, ...changes };
    const plain = withBytes(changed, this.#shared.book.addressOf(changed.peer));
    const info = this.signer?.signInfo(plain, this.currentUpdate.status) ?? plain;
    this.currentUpdate = changedUpdate(this.currentUpdate, { info });
  }
}

/** The next generation. Only forged updates have the last one. */
function nextGeneration(generation: number): number {
  return Math.min(GENERATION_MAX, generation + 1);
}

function withBytes(info: Omit<MemberInfo, 'hash' | 'bytes'>, address?: Address): MemberInfo {
  return makeMemberInfo({ ...info, bytes: memberInfoBytes(info, address) });
}
