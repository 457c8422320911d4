import { checkOptionNames } from '../core/arguments.ts';
import type { LockNode } from '../features/locks/api/lock-node.ts';
import type { Offers } from '../features/services/api/offers.ts';
import type { Instances } from './instances.ts';
import type { ClusterOptions, JoinRequest } from './options/join-cluster-options.ts';
import { OPTION_DEFAULTS } from './options/join-cluster-options.ts';
import { RefereeCalls } from './referee-calls.ts';

const JOIN_OPTIONS = ['seeds', 'timeoutMs', 'retry', 'keepSeeds', 'signal'];

/** The steps of `join()`: the node meets the members, and then the referee. */
export class Arrival {
  readonly #node: Instances;
  readonly #lockNode: LockNode;
  readonly #offers: Offers;
  readonly #options: ClusterOptions;
  readonly #referee: RefereeCalls | undefined;

  constructor(node: Instances, lockNode: LockNode, offers: Offers, options: ClusterOptions) {
    const { referee, cluster = OPTION_DEFAULTS.cluster } = options;
    this.#node = node;
    this.#lockNode = lockNode;
    this.#offers = offers;
    this.#options = options;
    this.#referee = referee && new RefereeCalls(lockNode.handle, referee, cluster);
  }

  async join(request: JoinRequest): Promise<void> {
    checkOptionNames('join', request, JOIN_OPTIONS);
    const {
      retry = this.#options.retry,
      timeoutMs = this.#options.joinTimeoutMs,
      signal,
    } = request;
    await this.#node.join(request);
    this.#offers.start();
    this.#lockNode.start();
    try {
      await this.#referee?.firstAnswer({ timeoutMs: retry ? Infinity : timeoutMs, signal });
    } catch (error) {
      await this.#node.leave();
      throw error;
    }
    await this.#lockNode.founded();
  }
}
