/** A real name server on loopback, with the names that a test gives it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createInterface } from 'node:readline';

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

  static async open(records: Records = {}): Promise<Dnsmasq> {
    const socket = createSocket('udp4').bind(0, '127.0.0.1');
    await once(socket, 'listening');
    const { port } = socket.address();
    socket.close();
    await once(socket, 'close');
    const dns = new Dnsmasq(`127.0.0.1:${port}`);
    await dns.serve(records);
    return dns;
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
    if (!line.includes('started')) throw new Error(line);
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
