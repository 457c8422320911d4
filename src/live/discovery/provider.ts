/** One way to find the others, such as a folder or a Lease: its options, and its source. */
import type {
  CheckedOptions,
  DiscoveryOptions,
} from '../../cluster/options/join-cluster-options.ts';
import type { Source } from '../../cluster/discovery/source.ts';
import type { NoProcessList, ProcessList } from '../../features/locks/contract/process-list.ts';
import type { LiveHost } from '../advertised-address.ts';
import type { Keys } from '../keys/keys.ts';
import type { Application } from './application.ts';
import type { Variables } from './plan.ts';

/** What a source is made from. */
export interface ProviderContext {
  /** Checked options of the call, without defaults. Includes HEARSAY_CLUSTER. */
  readonly given: DiscoveryOptions;
  readonly variables: Variables;
  readonly application: Application;
  /** True for a node that only looks. No list shows it, and it takes no listed port. */
  readonly isObserver: boolean;
}

export interface Provider {
  /** Options that the source has chosen, such as `bind` and `seeds`. Given options win. */
  readonly options: DiscoveryOptions;
  /** Where it finds the others, for the log: "at app-peers". */
  readonly place: string;
  /** Default: the seeds, if they are complete. */
  readonly processes?: ProcessList | NoProcessList;
  /** True if the node takes any port while another process has that of `bind`. */
  readonly sharesPort?: boolean;
  /** Called before each instance opens its sockets. An error fails the join. */
  prepare?(): Promise<void>;
  /**
   * Called with each new instance, before it has listeners: commands must wait for the next turn of
   * the event loop. An error fails the join. Returns what to call when its sockets are closed.
   */
  follow?(host: LiveHost, node: ProviderNode): () => void | Promise<void>;
  /** Called after `follow`, if the option `seeds` isn't all that the node reads. */
  sourceFor?(host: LiveHost, node: ProviderNode): Source;
}

/** The parts of a node that a source may use. */
export interface ProviderNode {
  readonly options: CheckedOptions;
  readonly keys: Keys;
  /** Warns once through the logger, or else through `process.emitWarning`. */
  readonly warn: (text: string) => void;
}
