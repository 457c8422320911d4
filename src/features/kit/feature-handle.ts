/** Connects the API class of a feature with its protocol on the current instance of the node. */
import { notRunningError, withStackOf } from '../../core/index.ts';
import type {
  EventRouter,
  InstanceHandle,
  NodeEvent,
  NodeHandle,
} from '../../membership/api/node-handle.ts';
import type { MembershipEnv } from '../../membership/contract/env.ts';
import type { EnvOf, EventOf, Feature, FeatureDescriptor } from './feature.ts';

export interface FeatureNode extends NodeHandle {
  readonly last: FeatureInstance | undefined;
  /** Like `warn`, if a timeout is the only evidence. A late process warns of its lateness. */
  warnOfTimeout(text: string): void;
}

export interface FeatureInstance extends InstanceHandle {
  readonly protocol: { feature<F extends Feature>(descriptor: FeatureDescriptor<F>): F };
  readonly host: { call<R>(command: (protocol: unknown, env: MembershipEnv) => R): R };
}

export type Command<F extends Feature, R> = (feature: F, env: EnvOf<F>) => R;

export class FeatureHandle<F extends Feature> {
  readonly node: FeatureNode;
  /** The events of this feature, and those of the node. */
  readonly events: Pick<EventRouter<EventOf<F> | NodeEvent>, 'on'>;
  readonly #descriptor: FeatureDescriptor<F>;

  constructor(node: FeatureNode, descriptor: FeatureDescriptor<F>) {
    this.node = node;
    this.events = node.events;
    this.#descriptor = descriptor;
  }

  /** For reading, also after the node has left. Undefined before it first starts. */
  get feature(): F | undefined {
    return this.node.last?.protocol.feature(this.#descriptor);
  }

  get isRunning(): boolean {
    return this.node.last?.phase === 'running';
  }

  /** @throws HearsayError NOT_RUNNING, or any error of `run` */
  command<R>(what: string, run: Command<F, R>): R {
    const instance = this.node.last;
    if (instance?.phase !== 'running') throw notRunningError(what);
    try {
      return this.#call(instance, run);
    } catch (error) {
      throw withStackOf(new Error(), error);
    }
  }

  /**
   * Returns a function that completes work of the current instance later, for example with a reply.
   * It does nothing once that instance has stopped or, by default, is leaving.
   */
  later({ whileLeaving = false } = {}): (run: Command<F, void>) => void {
    const instance = this.node.last;
    return (run) => {
      const phase = instance?.phase;
      if (phase === 'running' || (whileLeaving && phase === 'leaving')) this.#call(instance!, run);
    };
  }

  #call<R>({ host, protocol }: FeatureInstance, run: Command<F, R>): R {
    return host.call((_, env) => run(protocol.feature(this.#descriptor), env));
  }
}
