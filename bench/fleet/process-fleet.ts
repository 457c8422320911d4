import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { Namespace } from '../../test/kernel/namespace.ts';
import type { AppProcess } from '../../test/support/app-process.ts';
import { cpuMsOf, rssBytesOf } from '../support/process-costs.ts';
import { nowMs } from '../support/steps.ts';
import type { Fleet } from './phases.ts';
import { sideOf, Views } from './views.ts';

/** Any 32 bytes. */
export const SECRET = Buffer.alloc(32, 'hearsay').toString('base64');
/** Below the ports that the kernel picks for connections. */
const FIRST_PORT = 20_000;

export function addressOf(member: number): string {
  return `${ipOf(sideOf(member))}:${FIRST_PORT + member}`;
}

/** Real processes in two network namespaces, with a link between them that can drop everything. */
export abstract class ProcessFleet implements Fleet {
  readonly size: number;
  readonly views: Views;
  protected readonly sides = [new Namespace(), new Namespace()] as const;
  readonly #processes: AppProcess[] = [];
  /** Running processes. */
  readonly #measured = new Set<AppProcess>();
  #cpuMsOfKilled = 0;

  constructor(size: number) {
    this.size = size;
    this.views = new Views(size);
  }

  abstract start(): Promise<void>;

  get nowMs(): number {
    return nowMs();
  }

  async open(): Promise<void> {
    await Promise.all(this.sides.map((side) => side.created()));
    await this.sides[0].sh(`ip link add wire type veth peer name wire netns ${this.sides[1].pid}`);
    for (const [i, side] of this.sides.entries())
      await side.sh(`ip addr add ${ipOf(i)}/24 dev wire; ip link set wire up; ip link set lo up`);
  }

  async close(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()));
    await Promise.all(this.sides.map((side) => side.close()));
  }

  /** @throws Error with its last lines if a process has ended by itself */
  costs() {
    let [cpuMs, rssBytes, privateBytes] = [this.#cpuMsOfKilled, 0, 0];
    for (const { child, lines } of this.#measured) {
      if ((child.exitCode ?? child.signalCode) !== null)
        throw new Error(`a member has ended:\n${lines.slice(-20).join('\n')}`);
      cpuMs += cpuMsOf(child);
      rssBytes += rssBytesOf(child);
      privateBytes += rssBytesOf(child, 'RssAnon');
    }
    const total = (table: string, name: string): number =>
      this.sides.reduce((sum, side) => sum + counterOf(side, table, name), 0);
    return {
      cpuMs,
      rssBytes,
      privateBytes,
      bytes: total('IpExt', 'OutOctets'),
      packets: total('Udp', 'OutDatagrams'),
    };
  }

  async sleep(ms: number): Promise<void> {
    await sleep(ms);
  }

  /** Drops packets on arrival, so that the sender gets no error. */
  async partition(): Promise<void> {
    await Promise.all(this.sides.map((side) => side.filter(['iif wire drop'], 'input priority 0')));
  }

  async heal(): Promise<void> {
    await Promise.all(this.sides.map((side) => side.filter([])));
  }

  protected spawn(side: number, command: string[], onLine: (line: string) => void): AppProcess {
    const started = this.sides[side]!.start(command);
    for (const input of [started.child.stdout, started.child.stderr])
      createInterface({ input }).on('line', onLine);
    this.#processes.push(started);
    this.#measured.add(started);
    return started;
  }

  protected kill(victim: AppProcess): void {
    this.#cpuMsOfKilled += cpuMsOf(victim.child);
    this.#measured.delete(victim);
    victim.child.kill('SIGKILL');
  }
}

function ipOf(side: number): string {
  return `10.0.0.${side + 1}`;
}

/** A network counter of the kernel for this namespace. It includes loopback. */
function counterOf({ pid }: Namespace, table: string, name: string): number {
  const texts = ['netstat', 'snmp'].map((file) => readFileSync(`/proc/${pid}/net/${file}`, 'utf8'));
  const rows = texts.join('').match(new RegExp(`^${table}:.*`, 'gm'))!;
  const [names, values] = rows.map((row) => row.split(' '));
  return Number(values![names!.indexOf(name)]);
}
