import type { Address, MemberView, Peer, Status } from '../../core/index.ts';
import type { ArrivalWindow } from './arrival-window.ts';
import type { EndpointState } from './messages.ts';

/** Another node, as this one knows it. */
export interface Endpoint {
  state: EndpointState;
  /** `new`: it has not answered an echo yet, so it is not listed. */
  status: 'new' | Extract<Status, 'alive' | 'dead' | 'left'>;
  readonly arrivals: ArrivalWindow;
  /** Time of the last echo that has no answer yet. */
  echoSentMs: number;
}

/** All other nodes by address. A name has one address: the one of the latest instance. */
export class Endpoints {
  readonly #byAddress = new Map<Address, Endpoint>();
  readonly #byName = new Map<string, Endpoint>();

  get size(): number {
    return this.#byAddress.size;
  }

  get(address: Address): Endpoint | undefined {
    return this.#byAddress.get(address);
  }

  named(name: string): Endpoint | undefined {
    return this.#byName.get(name);
  }

  set(endpoint: Endpoint): void {
    this.#byAddress.set(endpoint.state.address, endpoint);
    this.#byName.set(endpoint.state.details.name, endpoint);
  }

  delete({ state }: Endpoint): void {
    this.#byAddress.delete(state.address);
    this.#byName.delete(state.details.name);
  }

  values(): Iterable<Endpoint> {
    return this.#byAddress.values();
  }

  routes(status: Endpoint['status']): Peer[] {
    const routes: Peer[] = [];
    for (const endpoint of this.#byAddress.values())
      if (endpoint.status === status) routes.push(endpoint.state.details.peer);
    return routes;
  }
}

export function viewOf(
  { generation, heartbeat, details }: EndpointState,
  status: Status,
): MemberView {
  const { name, peer } = details;
  return { name, peer, start: generation * 1000, counter: heartbeat, status };
}
