/** Fleets of encrypted agents. Their logs show what they know. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ControlClient } from '../../src/agent/control/control-client.ts';
import type { AppProcess } from '../../test/support/app-process.ts';
import type { SystemName } from '../load/systems/client.ts';
import { packageFolderOf, SYSTEMS } from '../load/systems/systems.ts';
import type { Agents } from './phases.ts';
import { addressOf, ProcessFleet, SECRET } from './process-fleet.ts';
import { IS_LISTED_AFTER, LONE_MEMBER, memberOf, nameOf, sideOf } from './views.ts';

/** Has only `LONE_MEMBER`. */
const LONE_HOST = 2;

/** @param nodeFlags flags for the Node.js process of `LONE_MEMBER` */
export function agentFleetOf(
  system: SystemName,
  size: number,
  nodeFlags: readonly string[] = [],
): AgentFleet {
  if (system === 'serf') return new SerfFleet(size);
  return new HearsayFleet(size, packageFolderOf(system), SYSTEMS[system].tuning, nodeFlags);
}

export abstract class AgentFleet extends ProcessFleet implements Agents {
  readonly agents = this;
  protected readonly processes: AppProcess[] = [];
  protected abstract readonly readyLine: RegExp;

  constructor(size: number) {
    super(size, LONE_HOST + 1);
  }

  abstract listen(): Promise<void>;
  abstract publish(event: string): Promise<number>;
  protected abstract commandOf(member: number, seeds: readonly string[]): string[];
  protected abstract handleLine(viewer: number, line: string): void;

  get loneProcess(): AppProcess {
    return this.processes[LONE_MEMBER]!;
  }

  async start(): Promise<void> {
    await this.#startAgent(0, []).line(this.readyLine);
    for (let member = 1; member < this.size; member++) this.#startAgent(member, [addressOf(0)]);
  }

  crash(member: number): void {
    this.kill(this.processes[member]!);
  }

  freeze(member: number): void {
    this.processes[member]!.child.kill('SIGSTOP');
  }

  async loseMachine(): Promise<void> {
    await this.setDropping(true);
    // Otherwise its attempts to reach the others would count as costs of the fleet.
    this.crash(LONE_MEMBER);
  }

  /** Makes the switch drop all packets to and from the lone member, whose link stays up. */
  async setDropping(isDropping: boolean): Promise<void> {
    await this.hosts[0].sh(`ip link set to${LONE_HOST} ${isDropping ? 'nomaster' : 'master wire'}`);
  }

  /** Like pulling the lone member's cable: its kernel sees that, and flushes its ARP cache. */
  async setLinkDown(isDown: boolean): Promise<void> {
    await this.hosts[0].sh(`ip link set to${LONE_HOST} ${isDown ? 'down' : 'up'}`);
  }

  #startAgent(member: number, seeds: readonly string[]): AppProcess {
    const command = this.commandOf(member, seeds);
    const agent = this.spawn(hostOf(member), command, (line) => this.handleLine(member, line));
    this.processes.push(agent);
    return agent;
  }
}

class HearsayFleet extends AgentFleet {
  protected readonly readyLine = /"type":"ready"/;
  readonly #program: string;
  readonly #nodeFlags: readonly string[];
  readonly #configFlags: string[] = [];
  readonly #sockets = mkdtempSync(join(tmpdir(), 'hearsay-'));

  /** @param folder folder of the package */
  constructor(
    size: number,
    folder: string,
    tuning: object | undefined,
    nodeFlags: readonly string[],
  ) {
    super(size);
    this.#program = join(folder, 'dist', 'cli', 'main.js');
    this.#nodeFlags = nodeFlags;
    if (tuning === undefined) return;
    const config = join(this.#sockets, 'config.json');
    writeFileSync(config, JSON.stringify({ tuning }));
    this.#configFlags.push('--config', config);
  }

  async listen(): Promise<void> {
    const clients = this.processes.map((_, member) => this.#clientOf(member));
    // The streams break when their agents are killed.
    for (const [member, client] of clients.entries()) this.#follow(member, client).catch(() => {});
    await Promise.all(clients.map((client) => client.info()));
  }

  async publish(event: string): Promise<number> {
    const { nowMs } = this;
    await this.#clientOf(0).publish(TOPIC, { value: event });
    return nowMs;
  }

  override async close(): Promise<void> {
    await super.close();
    rmSync(this.#sockets, { recursive: true });
  }

  protected commandOf(member: number, seeds: readonly string[]): string[] {
    return [
      ['env', `XDG_CACHE_HOME=${this.#sockets}`], // Empty at first, so the seed fills it.
      [process.execPath, ...(member === LONE_MEMBER ? this.#nodeFlags : [])],
      [this.#program, 'agent', '--name', nameOf(member), ...this.#configFlags],
      ['--bind', addressOf(member, hostOf(member)), '--secret', SECRET],
      ['--socket', this.#clientOf(member).path],
      ['--json', '--log', 'info', '--log-format', 'json', '--retry'],
      seeds.flatMap((seed) => ['--join', seed]),
    ].flat();
  }

  protected handleLine(viewer: number, line: string): void {
    const [, type = '', name] = /"event":"([\w-]+)","member":"(.*?)"/.exec(line) ?? [];
    const isListed = IS_LISTED_AFTER[type];
    if (isListed !== undefined) this.views.setListed(viewer, memberOf(name!), isListed);
  }

  async #follow(member: number, client: ControlClient): Promise<void> {
    for await (const notice of client.follow(TOPIC, true))
      if (notice.type === 'event') this.views.addReceipt(member, notice.value as string);
  }

  #clientOf(member: number): ControlClient {
    return new ControlClient(join(this.#sockets, `${member}.sock`));
  }
}

class SerfFleet extends AgentFleet {
  protected readonly readyLine = /stream in as it occurs/;

  /** Each agent logs all events. */
  async listen(): Promise<void> {}

  /** Counts from the publisher's own log line, to leave out the start of the `serf` command. */
  async publish(event: string): Promise<number> {
    const logged = this.processes[0]!.line(new RegExp(`user-event: ${event}$`));
    const [publishedMs] = await Promise.all([
      logged.then(() => this.nowMs),
      this.hosts[0].sh(`serf event -rpc-addr=${rpcAddressOf(0)} -coalesce=false ${event}`),
    ]);
    return publishedMs;
  }

  protected commandOf(member: number, seeds: readonly string[]): string[] {
    return [
      ['serf', 'agent', `-node=${nameOf(member)}`, `-bind=${addressOf(member, hostOf(member))}`],
      [`-rpc-addr=${rpcAddressOf(member)}`, `-encrypt=${SECRET}`],
      seeds.map((seed) => `-retry-join=${seed}`),
    ].flat();
  }

  protected handleLine(viewer: number, line: string): void {
    const [, change, name] = /serf: EventMember(Join|Failed): (\S+)/.exec(line) ?? [];
    if (name !== undefined) this.views.setListed(viewer, memberOf(name), change === 'Join');
    const [, event] = /Received event: user-event: (\S+)/.exec(line) ?? [];
    if (event !== undefined) this.views.addReceipt(viewer, event);
  }
}

const TOPIC = 'deploys';

function hostOf(member: number): number {
  return member === LONE_MEMBER ? LONE_HOST : sideOf(member);
}

function rpcAddressOf(member: number): string {
  return `127.0.0.1:${10_000 + member}`;
}
