import type { Address, Design, Env, Membership, Protocol } from '../../../src/core/index.ts';
import type { DesignEvent } from '../../../src/lab/designs/status-change.ts';

/** A design and what the suite needs in addition. */
export interface DesignUnderTest<
  C,
  M,
  E extends DesignEvent,
  S,
  P extends Protocol<M, E> & Membership,
> {
  readonly design: Design<C, M, E, S, P>;
  /** Default options with this name and these seeds. */
  config(name: string, seeds: readonly Address[]): C;
  leave(protocol: P, env: Env<M, E>): void;
}
