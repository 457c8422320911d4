import type { HearsayEnv, HearsayEvent, HearsayMessage } from '../../cluster/protocol/features.ts';
import type { HearsayHost } from '../../cluster/platform.ts';
import { HearsayError, type Address, type Book, type HostEvent } from '../../core/index.ts';
import type { HearsayProtocol } from '../../cluster/protocol/protocol.ts';
import type { SimHost } from '../sim-host.ts';
import type { PortState } from '../transport/port-state.ts';
import { detach } from './async-context.ts';
import type { ProgramRun } from './program-run.ts';

export type HearsaySimHost = SimHost<HearsayProtocol, HearsayMessage, HearsayEvent>;

/** One instance of a simulated node, for the program that started it. */
export class SimulatedNodeInstance implements HearsayHost {
  readonly book: Book;
  readonly protocol: HearsayProtocol;
  readonly #host: HearsaySimHost;
  readonly #run: ProgramRun;
  /** nodeId of this instance. The host may run a later one. */
  readonly #nodeId: HearsaySimHost['nodeId'];
  readonly #unsubscribers: (() => void)[] = [];

  constructor(host: HearsaySimHost, run: ProgramRun) {
    this.book = host.book;
    this.protocol = host.protocol;
    this.#host = host;
    this.#run = run;
    this.#nodeId = host.nodeId;
  }

  /** Undefined when this instance has ended. */
  get address(): HearsaySimHost['address'] | undefined {
    return this.#isCurrentInstance && this.#host.isUp ? this.#host.address : undefined;
  }

  get wallSkewMs(): number {
    return this.#host.wallSkewMs;
  }

  portState(address: Address): PortState {
    return this.#host.portState(address);
  }

  call<R>(command: (protocol: HearsayProtocol, env: HearsayEnv) => R): R {
    if (!this.#run.isAlive || !this.#isCurrentInstance) {
      throw new HearsayError('NOT_RUNNING', `this instance of "${this.#host.name}" has ended`);
    }
    return this.#host.call(command);
  }

  on(listener: (event: HearsayEvent | HostEvent) => void): () => void {
    const off = this.#host.on((event) => {
      if (this.#isCurrentInstance) this.#run.deliver(() => detach(() => listener(event)));
    });
    this.#unsubscribers.push(off);
    return off;
  }

  /** Removes all listeners. */
  detach(): void {
    for (const off of this.#unsubscribers.splice(0)) off();
  }

  restart(): never {
    throw new HearsayError('NOT_RUNNING', 'an instance cannot be restarted: join again');
  }

  /** Stops the node. After a crash of the process, the promise never settles. */
  async stop(): Promise<void> {
    if (!this.#run.isAlive) return new Promise(() => {});
    this.detach();
    if (this.#isCurrentInstance) this.#host.stop();
  }

  get #isCurrentInstance(): boolean {
    return this.#host.nodeId === this.#nodeId;
  }
}
