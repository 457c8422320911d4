/** A real name server on loopback, with the names that a test gives it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { freePorts } from '../../systems/live/program-process.ts';

export interface Records {
  /** IP addresses by host name. */
  readonly hosts?: Readonly<Record<string, readonly string[]>>;
  /** `host,port` by the name of an SRV record. */
  readonly services?: Readonly<Record<string, readonly string[]>>;
}

export class Dnsmasq {
  /** Address for the option `dns`. */
  readonly server: string;
  #process: ChildProcess | undefined;

  private constructor(server: string) {
    this.server = server;
  }

  /** Tries other ports, because it needs one that is free for both UDP and TCP. */
  static async open(records: Records = {}, tries = 5): Promise<Dnsmasq> {
    const dns = new Dnsmasq(`127.0.0.1:${(await freePorts(1))[0]}`);
    try {
      await dns.serve(records);
      return dns;
    } catch (error) {
      if (tries === 1) throw error;
      return Dnsmasq.open(records, tries - 1);
    }
  }

  /** Replaces all names, by a restart. */
  async serve({ hosts = {}, services = {} }: Records): Promise<void> {
    await this.close();
    const flags = [
      ...Object.entries(hosts).flatMap(([name, ips]) =>
        ips.map((ip) => `--host-record=${name},${ip}`),
      ),
      ...Object.entries(services).flatMap(([name, targets]) =>
        targets.map((target) => `--srv-host=${name},${target}`),
      ),
    ];
    const port = `--port=${this.server.split(':')[1]}`;
    this.#process = spawn('dnsmasq', [...LOCAL_ONLY, port, ...flags], {
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    const lines = createInterface(this.#process.stderr!);
    const [line] = (await once(lines, 'line')) as [string];
    if (!line.includes('started')) throw new Error(`dnsmasq has not started: ${line}`);
  }

  async close(): Promise<void> {
    const running = this.#process;
    this.#process = undefined;
    if (running?.kill() === true) await once(running, 'exit');
  }
}

/** Knows `.example` and asks no other name server. */
const LOCAL_ONLY = [
  '--no-daemon',
  '--conf-file=/dev/null',
  '--listen-address=127.0.0.1',
  '--bind-interfaces',
  '--no-resolv',
  '--no-hosts',
  '--local=/example/',
];
