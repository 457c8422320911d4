import { HearsayClient } from '../client/hearsay-client.ts';
import { socketFetch } from './node-fetch.ts';

/**
 * Client for the control socket of an agent.
 *
 * Each method rejects with NO_AGENT if no agent answers, or with the error of the agent.
 */
export class ControlClient extends HearsayClient {
  readonly path: string;

  /** @param path path of the control socket */
  constructor(path: string) {
    super({ url: path, fetch: socketFetch(path) });
    this.path = path;
  }
}
