import type { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import type { InstanceManager } from '../../cluster/instance-manager.ts';
import { notRunningError } from '../../cluster/node-instance.ts';
import type { HearsayEnv } from '../../cluster/platform.ts';

/** Commands that wait for an event of the protocol. They reject if the instance ends first. */
export class PendingCalls<R> {
  readonly #node: InstanceManager;
  readonly #what: string;
  readonly #resolvers = new Map<number, (result: R | undefined) => void>();
  #lastId = 0;

  constructor(node: InstanceManager, what: string) {
    this.#node = node;
    this.#what = what;
    node.onInstance((instance) =>
      instance.onEnd(() => {
        for (const resolve of this.#resolvers.values()) resolve(undefined);
      }),
    );
  }

  async start(run: (protocol: HearsayProtocol, env: HearsayEnv, id: number) => void): Promise<R> {
    const id = ++this.#lastId;
    try {
      const result = await new Promise<R | undefined>((resolve) => {
        this.#resolvers.set(id, resolve);
        this.#node.command(this.#what, (protocol, env) => run(protocol, env, id));
      });
      if (result === undefined) throw notRunningError(this.#what);
      return result;
    } finally {
      this.#resolvers.delete(id);
    }
  }

  resolve(id: number, result: R): void {
    this.#resolvers.get(id)?.(result);
  }
}
