import type { Address, Membership, Protocol } from '../../core/index.ts';
import type { ConvergedStart } from '../../sim/scenario-design.ts';
import type { DesignAdapter } from '../adapters/adapter.ts';

/** Lets nodes start without seeds, and introduces them as in experiments. */
export function convergedStart<
  C extends { readonly seeds: readonly Address[] },
  M,
  E,
  S,
  P extends Protocol<M, E> & Membership,
>(adapter: DesignAdapter<C, M, E, S, P>): ConvergedStart<C, M, E, P> {
  return {
    withoutJoin: (config) => ({ ...config, seeds: [] }),
    introduce: (hosts) => adapter.introduce(hosts),
  };
}
