/** Lets the process of a test open TCP connections inside a network namespace. */
import { Agent, type ClientRequestArgs } from 'node:http';
import { connect, type Socket } from 'node:net';
import { join, resolve } from 'node:path';
import type { AppProcess } from '../support/app-process.ts';
import type { Namespace } from './namespace.ts';

export class Gateway {
  readonly #path: string;
  readonly #process: AppProcess;

  /** @param folder for its socket */
  constructor(namespace: Namespace, folder: string) {
    const script = resolve('test/kernel/gateway.mjs');
    this.#path = join(folder, 'gateway.sock');
    this.#process = namespace.start([process.execPath, script, this.#path]);
  }

  async started(): Promise<void> {
    await this.#process.line(/^listening$/);
  }

  connect({ host, port }: ClientRequestArgs): Socket {
    const socket = connect(this.#path);
    socket.write(`${host} ${port}\n`);
    return socket;
  }

  agent(): Agent {
    return Object.assign(new Agent(), { createConnection: this.connect.bind(this) });
  }

  async kill(): Promise<void> {
    await this.#process.kill();
  }
}
