/**
 * Runs shell commands for queries and events:
 *
 * - `--on NAME=COMMAND` answers the queries with a name. Up to {@link RUNNING_MAX} run in parallel.
 * - `--on event:TOPIC=COMMAND` handles the events of a topic, one after another.
 * - `--on member-failed=COMMAND` handles events of members and services, one after another.
 */
import type { Cluster } from '../../cluster/cluster.ts';
import type { ClusterEvent } from '../../cluster/events/events.ts';
import type { ReceivedQuery } from '../../features/queries/api/queries.ts';
import type { Content } from '../../features/kit/content.ts';
import type { Logger } from '../../cluster/events/logger.ts';
import type { TopicNotice } from '../../features/topics/api/topic-notice.ts';
import { EVENT_LEVELS, unknownEventText } from '../../cluster/events/event-types.ts';
import { HearsayError, UsageError } from '../../core/index.ts';
import { SERVICE_EVENTS, type ServiceEvent } from '../../features/services/health-changes.ts';
import { ShellCommand, ShellCommandError, type CommandOptions } from './shell-command.ts';
import type { CommandCounts } from '../client/agent-info.ts';
import { HOOK_EVENTS } from '../membership/member-events.ts';

/** Commands by query name, member event or `event:TOPIC`. */
export type CommandsByEvent = Readonly<Record<string, string>>;

export interface EventHooksOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  /** Returns the path of the control socket, for commands that use it. */
  readonly socket: () => string;
}

interface EventHook {
  command: string;
  /** Stops listening. */
  remove: () => void;
}

export class EventHooks {
  readonly #options: EventHooksOptions;
  readonly #running = new Set<ShellCommand>();
  readonly #hooks = new Map<string, EventHook>();
  readonly #counts = { done: 0, failed: 0, hung: 0, flooded: 0, dropped: 0 };

  /** @throws UsageError BAD_OPTION or HANDLER_TAKEN */
  constructor(on: CommandsByEvent, options: EventHooksOptions) {
    this.#options = options;
    this.replaceAll(on);
  }

  /**
   * Replaces all commands. Waiting events use the new ones.
   *
   * @throws UsageError BAD_OPTION or HANDLER_TAKEN, and nothing changes
   */
  replaceAll(on: CommandsByEvent): void {
    const added = new Map<string, EventHook>();
    try {
      for (const [name, command] of Object.entries(on)) {
        if (command.trim() === '') {
          throw new UsageError('BAD_OPTION', `on: give a command for ${name}`);
        }
        if (!this.#hooks.has(name)) added.set(name, this.#addHook(name, command));
      }
    } catch (error) {
      for (const { remove } of added.values()) remove();
      throw error;
    }
    for (const [name, hook] of this.#hooks) {
      if (Object.hasOwn(on, name)) hook.command = on[name]!;
      else if (this.#hooks.delete(name)) hook.remove();
    }
    for (const [name, hook] of added) this.#hooks.set(name, hook);
  }

  get counts(): CommandCounts {
    return { ...this.#counts };
  }

  /** Kills all running commands. */
  stop(): void {
    for (const command of this.#running) command.stop();
  }

  #addHook(name: string, command: string): EventHook {
    const { cluster } = this.#options;
    const hook: EventHook = { command, remove: () => {} };
    const type = HOOK_EVENTS.find((event) => event === name);
    const serviceType = SERVICE_EVENTS.find((event) => event === name);
    if (type !== undefined) {
      const queue = this.#newQueue<HookEvent>(name, async (event) =>
        this.#runForMemberOrZone(hook.command, event),
      );
      const listener = (event: HookEvent): void => queue.push(event);
      cluster.on(type, listener);
      hook.remove = () => cluster.off(type, listener);
    } else if (serviceType !== undefined) {
      const queue = this.#newQueue<ServiceEvent>(name, async (event) =>
        this.#runForService(hook.command, event),
      );
      hook.remove = cluster.services.on(serviceType, (event) => queue.push(event));
    } else if (name.startsWith(TOPIC_PREFIX)) {
      const topic = cluster.topic(name.slice(TOPIC_PREFIX.length));
      const queue = this.#newQueue<TopicNotice<Content>>(name, async (notice) => {
        await this.#runForTopic(hook.command, topic.name, notice);
      });
      hook.remove = topic.on((notice) =>
        queue.push(notice, Buffer.byteLength(commandInput(notice.value))),
      );
    } else {
      checkQueryName(name);
      hook.remove = cluster.answer(name, async (query) => this.#answerQuery(hook.command, query));
    }
    return hook;
  }

  #newQueue<E>(name: string, run: (event: E) => Promise<void>): EventHookQueue<E> {
    return new EventHookQueue(run, (isFirst) => {
      this.#counts.dropped++;
      if (!isFirst) return;
      const limits = `${WAITING_MAX} events or ${WAITING_BYTES_MAX / 2 ** 20} MiB`;
      const text = `more than ${limits} wait for the command of ${name}`;
      this.#options.logger.warn(`${text}: further events are dropped until it has caught up`);
    });
  }

  async #answerQuery(command: string, query: ReceivedQuery): Promise<Content> {
    const { name, payload, from, leftMs } = query;
    if (this.#running.size >= RUNNING_MAX) {
      this.#counts.dropped++;
      throw new HearsayError(
        'FAILED',
        `${RUNNING_MAX} commands are running already: try again later`,
      );
    }
    const output = await this.#run({
      command,
      input: commandInput(payload),
      environment: { HEARSAY_QUERY: name, HEARSAY_FROM: from },
      timeoutMs: leftMs - Math.min(leftMs * RESERVED_SHARE, RESERVED_MS_MAX),
      outputBytesMax: OUTPUT_BYTES_MAX,
    });
    return outputContent(output);
  }

  async #runForMemberOrZone(command: string, event: HookEvent): Promise<void> {
    if ('zone' in event) {
      // HEARSAY_ZONE is the zone of the agent itself.
      const environment = { HEARSAY_EVENT: event.type, HEARSAY_EVENT_ZONE: event.zone };
      return this.#runForEvent(command, `${JSON.stringify(event)}\n`, environment);
    }
    const { type, member } = event;
    const { name, address, status, tags } = member;
    const input = `${JSON.stringify({ type, name, address, status, tags })}\n`;
    await this.#runForEvent(command, input, { HEARSAY_EVENT: type, HEARSAY_MEMBER: name });
  }

  async #runForService(command: string, event: ServiceEvent): Promise<void> {
    await this.#runForEvent(command, `${JSON.stringify(event)}\n`, {
      HEARSAY_EVENT: event.type,
      HEARSAY_MEMBER: event.instance.member,
      HEARSAY_EVENT_SERVICE: event.instance.service,
    });
  }

  async #runForTopic(command: string, topic: string, notice: TopicNotice<Content>): Promise<void> {
    const { logger } = this.#options;
    const { origin } = notice;
    if (notice.type === 'gap') {
      const count = notice.to - notice.from + 1;
      logger.warn(`${count} events of ${origin} are lost, possibly of topic ${topic}`);
      return;
    }
    const { key = '', value } = notice;
    const place = { HEARSAY_TOPIC: topic, HEARSAY_FROM: origin, HEARSAY_KEY: key };
    await this.#runForEvent(command, commandInput(value), {
      HEARSAY_EVENT: `${TOPIC_PREFIX}${topic}`,
      ...place,
    });
  }

  /** Ignores the output. */
  async #runForEvent(
    command: string,
    input: CommandOptions['input'],
    environment: CommandOptions['environment'],
  ): Promise<void> {
    const bounds = { timeoutMs: EVENT_MS_MAX, outputBytesMax: EVENT_OUTPUT_BYTES_MAX };
    await this.#run({ command, input, environment, ...bounds }).catch((error: unknown) => {
      const text = (error as Error).message;
      this.#options.logger.warn(`the command for ${environment['HEARSAY_EVENT']} failed: ${text}`);
    });
  }

  async #run(options: CommandOptions): Promise<Uint8Array> {
    const { cluster, socket } = this.#options;
    const environment = { ...options.environment, HEARSAY_NAME: cluster.name };
    const command = new ShellCommand({
      ...options,
      // An inherited HEARSAY_AGENT would send `hearsay` commands to another agent.
      environment: { ...environment, HEARSAY_SOCKET: socket(), HEARSAY_AGENT: '' },
    });
    this.#running.add(command);
    try {
      const output = await command.output;
      this.#counts.done++;
      return output;
    } catch (error) {
      const why = error instanceof ShellCommandError ? error.why : 'exit';
      if (why === 'hung' || why === 'flooded') this.#counts[why]++;
      else if (why === 'exit') this.#counts.failed++;
      throw error;
    } finally {
      this.#running.delete(command);
    }
  }
}

type HookEvent = Extract<ClusterEvent, { readonly type: (typeof HOOK_EVENTS)[number] }>;

/** Runs a command for one event after another. */
class EventHookQueue<E> {
  readonly #run: (event: E) => Promise<void>;
  readonly #onDropped: (isFirst: boolean) => void;
  readonly #waiting: { readonly event: E; readonly bytes: number }[] = [];
  #isBusy = false;
  #isFull = false;

  /**
   * @param onDropped called if the queue is full; `isFirst` is true once until it is empty again
   */
  constructor(run: (event: E) => Promise<void>, onDropped: (isFirst: boolean) => void) {
    this.#run = run;
    this.#onDropped = onDropped;
  }

  push(event: E, bytes = 0): void {
    const totalBytes = this.#waiting.reduce((sum, waiting) => sum + waiting.bytes, bytes);
    const hasRoom = this.#waiting.length < WAITING_MAX && totalBytes <= WAITING_BYTES_MAX;
    if (hasRoom) this.#waiting.push({ event, bytes });
    else {
      this.#onDropped(!this.#isFull);
      this.#isFull = true;
    }
    if (!this.#isBusy) void this.#runWaiting();
  }

  async #runWaiting(): Promise<void> {
    this.#isBusy = true;
    while (this.#waiting.length > 0) await this.#run(this.#waiting.shift()!.event);
    this.#isBusy = false;
    this.#isFull = false;
  }
}

/** Refuses a misspelt event, because its command would wait for a query that never comes. */
function checkQueryName(name: string): void {
  if (!name.startsWith('member-') && !Object.hasOwn(EVENT_LEVELS, name)) return;
  throw new UsageError('BAD_OPTION', `on: ${unknownEventText(name, HOOK_EVENTS)}`);
}

/**
 * Returns bytes unchanged, text as it is and other values as JSON. A text ends with a line break,
 * because `read` in a shell ignores an incomplete line.
 */
function commandInput(payload: Content | undefined): string | Uint8Array {
  if (payload === undefined) return '';
  if (payload instanceof Uint8Array) return payload;
  const text = typeof payload === 'string' ? payload : JSON.stringify(payload);
  return text.endsWith('\n') ? text : `${text}\n`;
}

/**
 * Returns text without the final line break. Returns bytes if it is not UTF-8 or too long as JSON.
 */
function outputContent(output: Uint8Array): Content {
  try {
    const text = new TextDecoder('utf-8', { fatal: true }).decode(output).replace(/\r?\n$/, '');
    if (Buffer.byteLength(JSON.stringify(text)) <= OUTPUT_BYTES_MAX) return text;
  } catch {
    // Not UTF-8.
  }
  return output;
}

const TOPIC_PREFIX = 'event:';
/** Maximum size of an answer. */
const OUTPUT_BYTES_MAX = 64 * 1024;
/** Limits the load of the machine by queries. */
const RUNNING_MAX = 16;
/** Part of the query timeout that is left to report a killed command. */
const RESERVED_SHARE = 0.2;
const RESERVED_MS_MAX = 1000;
/** Queue length of each handler. */
const WAITING_MAX = 256;
/** Size of the values in that queue. It is full by number first if they have at most 64 kB. */
const WAITING_BYTES_MAX = 16 * 2 ** 20;
/** The output is ignored, but a command that writes without end is killed. */
const EVENT_OUTPUT_BYTES_MAX = 64 * 1024;
/** Longer work can continue in the background. */
const EVENT_MS_MAX = 60_000;
