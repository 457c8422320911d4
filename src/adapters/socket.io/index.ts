/** Connects the socket.io servers of a cluster. */
import type { Adapter } from 'socket.io-adapter';
import { checkFunction, checkOptionNames } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { HearsayError } from '../../core/index.ts';
import { checkCluster } from '../check-cluster.ts';
import { NamespaceAdapter } from './namespace-adapter.ts';
import { Namespaces } from './namespaces.ts';
import { throttledWarning } from './throttled-warning.ts';

/** Options for the socket.io adapter. */
export interface SocketAdapterOptions {
  /** Servers with the same name share broadcasts. Default: `default`. */
  readonly name?: string | undefined;
  /**
   * Called if a live server may have missed a message: MESSAGE_TOO_LARGE, VALUE_UNUSABLE,
   * QUEUE_FULL, SEND_TIMEOUT or HANDLER_FAILED. MESSAGES_MISSED means that this server has missed
   * some. Default: a process warning.
   */
  readonly onError?: ((error: HearsayError) => void) | undefined;
}

/**
 * Creates a socket.io adapter that delivers broadcasts to clients on all processes. Each server
 * needs its own: `new Server({ adapter: createAdapter(cluster) })`.
 *
 * @throws UsageError BAD_OPTION
 */
export function createAdapter(
  cluster: Cluster,
  options: SocketAdapterOptions = {},
): (namespace: Adapter['nsp']) => Adapter {
  checkCluster('createAdapter', cluster);
  checkOptionNames('createAdapter', options, ['name', 'onError']);
  const { name = 'default', onError = throttledWarning() } = options;
  checkFunction('createAdapter: onError', onError);
  const namespaces = new Namespaces(cluster, name, onError);
  // Not an arrow function, because socket.io calls it with `new`.
  return function (namespace) {
    return new NamespaceAdapter(namespace, namespaces);
  };
}
