/**
 * Detects that this node has adopted a wrong cluster time: its own clock disagrees, and so do most
 * members. Without a key, one forged join reply can cause that. Generations from the future would
 * then win over all correct ones, at this node only.
 */
import { coverageMark, type Peer } from '../../../core/index.ts';
import type { HearsayEnv } from '../env.ts';
import { AHEAD_MS_MAX } from '../membership/cluster-clock.ts';
import type { MembershipView } from '../membership/membership-view.ts';
import type { PushPull } from './push-pull.ts';

export class FalseClockDetector {
  readonly #view: MembershipView;
  readonly #pushPull: PushPull;
  /** Nodes that reported a time far before a generation in the member list. */
  #reporters: Set<Peer> | undefined;

  constructor(view: MembershipView, pushPull: PushPull) {
    this.#view = view;
    this.#pushPull = pushPull;
  }

  /** Takes the time of another node. Returns true if this node must rejoin. */
  handleTime(env: HearsayEnv, from: Peer, wallMs: number): boolean {
    if (wallMs === 0 || this.#reporters?.has(from) === true) return false;
    const { roster, self } = this.#view;
    const slots = [...roster.slots()];
    const latestMs = Math.max(wallMs, env.wallMs) + AHEAD_MS_MAX;
    const infos = [self.info, ...slots.map((slot) => roster.info(slot)!)];
    if (infos.every(({ generation }) => generation <= latestMs)) return false;
    const reporters = (this.#reporters ??= new Set()).add(from);
    const others = slots.filter(
      (slot) => roster.isLive(slot) && !reporters.has(roster.info(slot)!.peer),
    );
    if (reporters.size < others.length) {
      // A member reports its time if it rejects a generation in a push-pull.
      for (let i = 0; i < REQUESTS; i++) this.#pushPull.sendRequestToRandomMember(env);
      return false;
    }
    coverageMark('misled');
    this.#reporters = undefined;
    return true;
  }
}

/** Push-pulls after each new reporter. At least half of the members have not reported yet. */
const REQUESTS = 3;
