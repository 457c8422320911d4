/** The site of `docs/recipes/haproxy.md`. */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { BALANCER, blockOf, ProxySite } from './proxy-site.ts';

export class HaproxySite extends ProxySite {
  async upstream(): Promise<number[]> {
    const socket = connect(this.path(BALANCER, 'stats.sock'));
    socket.write('show servers state\n');
    // The address is followed by the operational state, where 2 means running.
    const running = (await text(socket)).matchAll(/ 10\.0\.(\d)\.2 2 /g);
    return Array.from(running, ([, host]) => Number(host)).sort((a, b) => a - b);
  }

  async addServer(host: number): Promise<void> {
    writeFileSync(this.path(host, 'server.py'), blockOf('haproxy', '# server.py'));
    await this.run(host, ['sh', '-c', blockOf('haproxy', '> web.token')]).ended();
    await Promise.all([this.startAgent(host, commandsWith('--http')[0]), this.startServer(host)]);
  }

  async startServer(host: number): Promise<void> {
    await this.servers.get(host)?.ended();
    const script = `hostname n${host}; exec ${commandsWith('--http')[1]}`;
    this.servers.set(host, this.run(host, ['unshare', '--uts', 'sh', '-c', script]));
  }

  /** The server withdraws itself when it's told to stop. */
  async setOffered(host: number, isOffered: boolean): Promise<void> {
    if (isOffered) await this.startServer(host);
    else this.servers.get(host)!.child.kill('SIGTERM');
  }

  async startBalancerAgent(): Promise<void> {
    await this.startAgent(BALANCER, commandsWith('--serve-dns')[0]);
  }

  protected async startProxy(): Promise<void> {
    const stats = `global\n  stats socket ${this.path(BALANCER, 'stats.sock')}\n`;
    writeFileSync(this.path(BALANCER, 'haproxy.cfg'), stats + blockOf('haproxy', '# haproxy.cfg'));
    this.run(BALANCER, ['sh', '-c', `exec ${commandsWith('--serve-dns')[1]}`]);
  }
}

function commandsWith(flag: string): [agent: string, other: string] {
  return blockOf('haproxy', `hearsay agent ${flag}`).split('&\n') as [string, string];
}
