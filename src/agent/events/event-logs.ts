import type { Cluster } from '../../cluster/cluster.ts';
import { EventLog, type TakeSnapshot } from './event-log.ts';

export interface EventStreamRequest {
  /** True to include changes of the state and the map. */
  readonly hasData: boolean;
  /** Id of the last event that the client has. */
  readonly lastId: string | undefined;
  readonly takeSnapshot: TakeSnapshot;
  readonly signal: AbortSignal;
}

/** Records events while there are streams, and for some minutes longer, so that they can resume. */
export class EventLogs {
  readonly #cluster: Cluster;
  readonly #logs = new Map<boolean, OpenLog>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /**
   * Returns events in the format of server-sent events.
   *
   * @throws HearsayError NOT_RUNNING
   */
  read(request: EventStreamRequest): AsyncGenerator<string, void> {
    return this.#read(this.#open(request.hasData), request);
  }

  async *#read(open: OpenLog, request: EventStreamRequest): AsyncGenerator<string, void> {
    open.streams++;
    clearTimeout(open.timer);
    try {
      yield* open.log.read(request.lastId, request.takeSnapshot, request.signal);
    } finally {
      open.streams--;
      if (open.streams === 0)
        open.timer = setTimeout(() => this.#close(request.hasData, open), KEEP_MS).unref();
    }
  }

  /** Also frees the memory of the recorded events. */
  #close(hasData: boolean, open: OpenLog): void {
    open.log.close();
    if (this.#logs.get(hasData) === open) this.#logs.delete(hasData);
  }

  #open(hasData: boolean): OpenLog {
    const known = this.#logs.get(hasData);
    if (known !== undefined && !known.log.isEnded) return known;
    const log = new EventLog({ cluster: this.#cluster, hasData });
    const open = { log, streams: 0, timer: undefined };
    this.#logs.set(hasData, open);
    return open;
  }
}

interface OpenLog {
  readonly log: EventLog;
  streams: number;
  timer: NodeJS.Timeout | undefined;
}

/** Enough for a restart of a proxy or a change of the network. */
const KEEP_MS = 5 * 60_000;
