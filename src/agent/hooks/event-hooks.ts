/**
 * Runs shell commands for queries and events:
 *
 * - `--on NAME=COMMAND` answers the queries with a name. Up to {@link RUNNING_MAX} run in parallel.
 * - `--on event:TOPIC=COMMAND` handles the events of a topic, one after another.
 * - `--on member-failed=COMMAND` handles member and service events, in order for each member.
 * - `--on member-batch=COMMAND` handles a burst of member events in one run.
 * - `--on service-changed=COMMAND` gets the healthy service instances whenever they change.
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
import { HookQueue, Lane, SUBJECT_EVENTS_MAX, type HookLimits } from './hook-queue.ts';
import type { CommandCounts } from '../client/agent-info.ts';
import { BATCH_EVENTS, HOOK_EVENTS } from '../membership/member-events.ts';
import { mayBeCutOff } from '../membership/cut-off.ts';
import { MemberBatches, type MemberBatch } from './member-batches.ts';
import { ServiceLists } from './service-lists.ts';

/** Commands by query name, member event or `event:TOPIC`. */
export type CommandsByEvent = Readonly<Record<string, string>>;

export interface EventHooksOptions {
  readonly cluster: Cluster;
  readonly logger: Logger;
  /** Returns the path of the control socket, for commands that use it. */
  readonly socket: () => string;
  /** Returns the cluster's status in one printable line. */
  readonly summary: () => string;
}

interface EventHook {
  command: string;
  /** Stops listening. */
  remove: () => void;
  /** Called when a reload has replaced the command. */
  onReplaced?: () => void;
  /** True from a timeout until the next success. */
  hangs?: boolean;
}

/** What a command gets for one event. */
interface HookCall extends Pick<CommandOptions, 'input' | 'environment'> {
  /** What the event is about, such as `member web-1`. */
  readonly subject: string;
}

export class EventHooks {
  readonly #options: EventHooksOptions;
  readonly #running = new Set<ShellCommand>();
  readonly #hooks = new Map<string, EventHook>();
  readonly #counts = { done: 0, failed: 0, hung: 0, flooded: 0, dropped: 0 };
  readonly #queue = new HookQueue();
  #runningQueries = 0;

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
          throw new UsageError('BAD_OPTION', `on: specify a command for ${name}`);
        }
        if (!this.#hooks.has(name)) added.set(name, this.#addHook(name, command));
      }
    } catch (error) {
      for (const { remove } of added.values()) remove();
      throw error;
    }
    for (const [name, hook] of this.#hooks) {
      if (!Object.hasOwn(on, name)) {
        this.#hooks.delete(name);
        hook.remove();
      } else if (hook.command !== on[name]) {
        hook.command = on[name]!;
        hook.onReplaced?.();
      }
    }
    for (const [name, hook] of added) this.#hooks.set(name, hook);
  }

  get counts(): CommandCounts {
    return { ...this.#counts };
  }

  /** Kills all running commands, and discards waiting events. */
  stop(): void {
    this.#queue.stop();
    for (const name of [BATCH_HOOK, SERVICES_HOOK]) this.#hooks.get(name)?.remove();
    for (const command of this.#running) command.stop();
  }

  #addHook(name: string, command: string): EventHook {
    const { cluster, logger } = this.#options;
    const hook: EventHook = { command, remove: () => {} };
    const type = HOOK_EVENTS.find((event) => event === name);
    const serviceType = SERVICE_EVENTS.find((event) => event === name);
    if (type !== undefined) {
      const push = this.#enqueuer(name, hook, MEMBER_LIMITS);
      const listener = (event: HookEvent): void => push(memberOrZoneCall(event));
      cluster.on(type, listener);
      hook.remove = () => cluster.off(type, listener);
    } else if (name === BATCH_HOOK) {
      hook.remove = this.#listenForBatches(hook);
    } else if (name === SERVICES_HOOK) {
      const lists = new ServiceLists(cluster, async (lines) =>
        this.#runForEvent(name, hook, serviceListCall(lines)),
      );
      hook.remove = () => lists.stop();
      hook.onReplaced = () => lists.repeat();
    } else if (serviceType !== undefined) {
      const push = this.#enqueuer(name, hook, MEMBER_LIMITS);
      hook.remove = cluster.services.on(serviceType, (event) => push(serviceCall(event)));
    } else if (name.startsWith(TOPIC_PREFIX)) {
      const topic = cluster.topic(name.slice(TOPIC_PREFIX.length));
      const push = this.#enqueuer(name, hook, TOPIC_LIMITS);
      hook.remove = topic.on((notice) => {
        if (notice.type !== 'gap') return push(topicCall(topic.name, notice));
        const count = notice.to - notice.from + 1;
        logger.warn(
          `${count} events from ${notice.origin} were lost, possibly on topic ${topic.name}`,
        );
      });
    } else {
      checkQueryName(name);
      const meant = spellingFor(name);
      if (meant) logger.warn(`on: ${name} only answers queries with that exact name: use ${meant}`);
      hook.remove = cluster.answer(name, async (query) => this.#answerQuery(hook.command, query));
    }
    return hook;
  }

  /** Returns a function that stops listening, and discards the pending batch. */
  #listenForBatches(hook: EventHook): () => void {
    const { cluster, logger, summary } = this.#options;
    const batches = new MemberBatches({
      limits: MEMBER_LIMITS,
      liveMembers: () => [...cluster.members],
      run: async (batch) =>
        this.#runForEvent(BATCH_HOOK, hook, batchCall(batch, summary(), mayBeCutOff(cluster))),
      onDropped: (isFirst) => this.#dropReporter(BATCH_HOOK, MEMBER_LIMITS)('hook', isFirst),
    });
    const listener = (event: MemberEvent): void => batches.add(event.type, memberLine(event));
    for (const type of BATCH_EVENTS) cluster.on(type, listener);
    return () => {
      for (const type of BATCH_EVENTS) cluster.off(type, listener);
      const batch = batches.discard();
      this.#counts.dropped += batch.lines.length;
      if (batch.lines.length + batch.failures === 0) return;
      logger.warn(`the ${BATCH_HOOK} hook stopped, so a batch was dropped (${batchText(batch)})`);
    };
  }

  /** Returns a function that queues a call of the hook. */
  #enqueuer(name: string, hook: EventHook, limits: HookLimits): (call: HookCall) => void {
    const lane = new Lane(limits, this.#dropReporter(name, limits));
    return (call) => {
      const run = async (): Promise<boolean> => this.#runForEvent(name, hook, call);
      this.#queue.push(call.subject, { lane, bytes: Buffer.byteLength(call.input), run });
    };
  }

  #dropReporter(name: string, limits: HookLimits): Lane['onDropped'] {
    return (limit, isFirst) => {
      this.#counts.dropped++;
      if (!isFirst) return;
      const [amount, dropped] =
        limit === 'hook'
          ? [`${limits.countMax} events or ${limits.bytesMax / 2 ** 20} MiB`, 'further events']
          : [`${SUBJECT_EVENTS_MAX} events about one member or zone`, 'the oldest'];
      const text = `more than ${amount} are queued for the ${name} command`;
      this.#options.logger.warn(`${text}: ${dropped} are dropped until it catches up`);
    };
  }

  async #answerQuery(command: string, query: ReceivedQuery): Promise<Content> {
    const { name, payload, from, leftMs } = query;
    if (this.#runningQueries >= RUNNING_MAX) {
      this.#counts.dropped++;
      throw new HearsayError(
        'FAILED',
        `${RUNNING_MAX} commands are already running: try again later`,
      );
    }
    this.#runningQueries++;
    const output = await this.#run({
      command,
      input: commandInput(payload),
      environment: { HEARSAY_QUERY: name, HEARSAY_FROM: from },
      timeoutMs: leftMs - Math.min(leftMs * RESERVED_SHARE, RESERVED_MS_MAX),
      outputBytesMax: OUTPUT_BYTES_MAX,
    }).finally(() => this.#runningQueries--);
    return outputContent(output);
  }

  /** Ignores the output, and logs a failure. Resolves to true if the command has succeeded. */
  async #runForEvent(name: string, hook: EventHook, call: HookCall): Promise<boolean> {
    try {
      await this.#run({
        command: hook.command,
        input: call.input,
        environment: { HEARSAY_EVENT: name, ...call.environment },
        timeoutMs: EVENT_MS_MAX,
      });
      hook.hangs = false;
      return true;
    } catch (error) {
      const text = `the command for ${name} failed: ${(error as Error).message} (${call.subject})`;
      const { logger } = this.#options;
      const isHung = error instanceof ShellCommandError && error.why === 'hung';
      if (isHung && hook.hangs === true) logger.info(text);
      else logger.warn(isHung ? `${text}. ${HANG_ADVICE}` : text);
      hook.hangs ||= isHung;
      return false;
    }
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
type MemberEvent = Extract<HookEvent, { readonly member: unknown }>;

function memberOrZoneCall(event: HookEvent): HookCall {
  if ('zone' in event) {
    // HEARSAY_ZONE is the zone of the agent itself.
    const environment = { HEARSAY_EVENT_ZONE: event.zone };
    return {
      subject: `zone ${event.zone}`,
      input: commandInput(JSON.stringify(event)),
      environment,
    };
  }
  const { name } = event.member;
  const input = memberLine(event);
  return { subject: `member ${name}`, input, environment: { HEARSAY_MEMBER: name } };
}

function memberLine(event: MemberEvent): string {
  const { name, address, status, tags } = event.member;
  const lost = event.type === 'member-failed' ? event.lost : undefined;
  return `${JSON.stringify({ type: event.type, name, address, status, tags, lost })}\n`;
}

function batchCall(batch: MemberBatch, summary: string, isCutOff: boolean): HookCall {
  const environment = {
    HEARSAY_SUMMARY: summary,
    HEARSAY_FAILURES: `${batch.failures}`,
    HEARSAY_DROPPED: `${batch.dropped}`,
    HEARSAY_CUT_OFF: isCutOff ? '1' : '0',
  };
  return { subject: batchText(batch), input: batch.lines.join(''), environment };
}

function batchText({ failures, lines }: MemberBatch): string {
  return `events: ${lines.length}, failures: ${failures}`;
}

function serviceCall(event: ServiceEvent): HookCall {
  const { member, service } = event.instance;
  const environment = { HEARSAY_MEMBER: member, HEARSAY_EVENT_SERVICE: service };
  return { subject: `member ${member}`, input: commandInput(JSON.stringify(event)), environment };
}

function serviceListCall(lines: readonly string[]): HookCall {
  return { subject: `instances: ${lines.length}`, input: lines.join(''), environment: {} };
}

function topicCall(
  topic: string,
  { key = '', origin, value }: Exclude<TopicNotice<Content>, { readonly type: 'gap' }>,
): HookCall {
  const environment = { HEARSAY_TOPIC: topic, HEARSAY_FROM: origin, HEARSAY_KEY: key };
  return { subject: `topic ${topic}`, input: commandInput(value), environment };
}

/** Returns our spelling of a Serf event. These are valid query names, so they only warn. */
function spellingFor(name: string): string | undefined {
  const [, kind, rest] = /^(user|query):(.+)/s.exec(name) ?? [];
  return kind === 'user' ? TOPIC_PREFIX + rest : rest;
}

/** Refuses a misspelt event, because its command would wait for a query that never comes. */
function checkQueryName(name: string): void {
  if (!name.startsWith('member-') && !Object.hasOwn(EVENT_LEVELS, name)) return;
  throw new UsageError('BAD_OPTION', `on: ${unknownEventText(name, [BATCH_HOOK, ...HOOK_EVENTS])}`);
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

const BATCH_HOOK = 'member-batch';
const SERVICES_HOOK = 'service-changed';
const TOPIC_PREFIX = 'event:';
/** Maximum size of an answer. */
const OUTPUT_BYTES_MAX = 64 * 1024;
/** Limits the load of the machine by queries. */
const RUNNING_MAX = 16;
/** Part of the query timeout that is left to report a killed command. */
const RESERVED_SHARE = 0.2;
const RESERVED_MS_MAX = 1000;
/** The count is reached first if the values have at most 64 kB. */
const TOPIC_LIMITS: HookLimits = { countMax: 256, bytesMax: 16 * 2 ** 20 };
/** A join or a partition causes an event for every member, and a node tracks up to this many. */
const MEMBER_LIMITS: HookLimits = { countMax: 65_536, bytesMax: 64 * 2 ** 20 };
/** Longer work can continue in the background. */
const EVENT_MS_MAX = 60_000;
const HANG_ADVICE =
  'Later events wait while it hangs, so give it a timeout or move long work to the background. ' +
  'Until it succeeds, further timeouts are logged at the info level';
