/** Connects the socket.io servers of a cluster. */
import type { Adapter } from 'socket.io-adapter';
import { badArgument, checkFunction, checkOptionNames } from '../../core/arguments.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { HearsayError } from '../../core/index.ts';
import { checkCluster } from '../check-cluster.ts';
import { NamespaceAdapter } from './namespace-adapter.ts';
import { ServerTransport } from './server-transport.ts';
import { throttledWarning } from './throttled-warning.ts';

export interface SocketAdapterOptions {
  /** Servers with the same name are connected. Default: `default`. */
  readonly name?: string | undefined;
  /**
   * Called if a live server may have missed a message: MESSAGE_TOO_LARGE, VALUE_UNUSABLE,
   * QUEUE_FULL, SEND_TIMEOUT or HANDLER_FAILED. Default: a process warning.
   */
  readonly onError?: ((error: HearsayError) => void) | undefined;
}

/**
 * Returns the adapter for one server: `new Server({ adapter: createAdapter(cluster) })`.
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
  const transport = new ServerTransport(cluster, name, onError);
  // Not an arrow function, because socket.io calls it with `new`.
  return function (namespace) {
    if (namespace.server.opts.connectionStateRecovery) {
      const advice = 'remove it, because this adapter stores no packets';
      throw badArgument('socket.io: connectionStateRecovery', advice);
    }
    return transport.attach(namespace.name, () => new NamespaceAdapter(namespace, transport));
  };
}
