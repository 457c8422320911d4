/** Connects the gateways of all processes. Only this file needs @nestjs/platform-socket.io. */
import type { INestApplicationContext } from '@nestjs/common';
import { IoAdapter } from '@nestjs/platform-socket.io';
import { Cluster } from '../../cluster/cluster.ts';
import { badArgument } from '../../core/arguments.ts';
import { UsageError } from '../../core/index.ts';
import { createAdapter, type SocketAdapterOptions } from '../socket.io/index.ts';

/**
 * Connects the socket.io gateways of all processes, so that a broadcast reaches every client.
 *
 * @example
 * app.useWebSocketAdapter(new ClusterIoAdapter(app));
 */
export class ClusterIoAdapter extends IoAdapter {
  readonly #cluster: Cluster;
  readonly #options: SocketAdapterOptions;
  readonly #names = new Set<string>();

  /**
   * @param options options for `createAdapter` and `IoAdapter`
   * @throws UsageError BAD_OPTION
   */
  constructor(app: INestApplicationContext, options: SocketAdapterOptions & IoAdapterOptions = {}) {
    if (typeof app?.get !== 'function')
      throw badArgument('ClusterIoAdapter', 'pass the NestJS application');
    super(app, options);
    this.#cluster = app.get(Cluster);
    this.#options = options;
  }

  /** Called by NestJS once for each port and path that the gateways use. */
  override createIOServer(
    port: number | undefined,
    options?: Parameters<Create>[1],
  ): ReturnType<Create> {
    const { name: prefix = 'default', onError } = this.#options;
    // Not the number of the port, because it differs between the processes of one machine.
    const name = `${prefix}${port ? ':port' : ''}${options?.path ?? ''}`;
    if (this.#names.has(name)) throw new UsageError('HANDLER_TAKEN', SAME_PATH);
    this.#names.add(name);
    const adapter = createAdapter(this.#cluster, { name, onError });
    return super.createIOServer(port, { ...options, adapter });
  }
}

/** Its types differ between the versions of NestJS. */
type Create = IoAdapter['createIOServer'];
/** Early versions of NestJS 11 have none. */
type IoAdapterOptions = typeof IoAdapter extends new (app: never, options?: infer T) => unknown
  ? T
  : unknown;

const SAME_PATH =
  'ClusterIoAdapter: two gateways on separate ports have the same path: give each its own `path`';
