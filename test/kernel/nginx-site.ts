/** The site of `docs/recipes/nginx.md`. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { BALANCER, blockOf, ProxySite } from './proxy-site.ts';

export function recipeBlock(text: string): string {
  return blockOf('nginx', text);
}

/** Returns an `nginx.conf` with the recipe's site, which keeps all files in its own folder. */
export function nginxConfig(): string {
  const folders = ['client_body', 'fastcgi', 'proxy', 'scgi', 'uwsgi'];
  const paths = folders.map((name) => `${name}_temp_path ${name};`).join(' ');
  const site = recipeBlock('conf.d/web.conf');
  return `daemon off; pid nginx.pid; events {} http { access_log off; ${paths}\n${site} }`;
}

export class NginxSite extends ProxySite {
  /** How often nginx has been told to load a new list. */
  get reloads(): number {
    const log = this.path(BALANCER, 'reloads');
    return existsSync(log) ? readFileSync(log).length : 0;
  }

  async upstream(): Promise<number[]> {
    if (this.reloads === 0) return [];
    const lines = readFileSync(this.path(BALANCER, 'upstream.conf'), 'utf8');
    return [...lines.matchAll(/^server 10\.0\.(\d)\.2:8000 /gm)].map(([, host]) => Number(host));
  }

  async addServer(host: number): Promise<void> {
    writeFileSync(this.path(host, 'index.html'), `hello from n${host}`);
    writeFileSync(this.path(host, 'web.yaml'), recipeBlock('# web.yaml'));
    await this.startServer(host);
    await this.startAgent(host, recipeBlock('hearsay agent --config web.yaml'));
  }

  async startServer(host: number): Promise<void> {
    this.servers.set(host, this.run(host, ['python3', '-um', 'http.server', '8000']));
    await this.servers.get(host)!.line(/^Serving/);
  }

  async setOffered(host: number, isOffered: boolean): Promise<void> {
    const config = isOffered ? recipeBlock('# web.yaml') : 'services: []';
    writeFileSync(this.path(host, 'web.yaml'), config);
    this.agents.get(host)!.child.kill('SIGHUP');
  }

  async startBalancerAgent(): Promise<void> {
    await this.startAgent(BALANCER, recipeBlock('hearsay agent --on service-changed'));
  }

  /** The balancer's folder stands in for `/etc/nginx`. */
  protected async startProxy(): Promise<void> {
    writeFileSync(this.path(BALANCER, 'nginx.conf'), nginxConfig());
    this.writeScript(BALANCER, 'nginx', NGINX);
    const script = this.path(BALANCER, 'update-upstream.sh');
    writeFileSync(script, recipeBlock('#!/bin/sh'), { mode: 0o755 });
    this.run(BALANCER, ['sh', '-c', recipeBlock('# or `nginx').replace(/^nginx/m, 'exec $&')]);
  }
}

/** The real nginx, with its files in the current folder. */
const NGINX = `PATH=\${PATH#*:}
test $# = 0 && exec nginx -e error.log -p "$PWD" -c nginx.conf
nginx -e error.log -p "$PWD" -c nginx.conf "$@" && printf . >>reloads`;
