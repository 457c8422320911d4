// Runs in a network of its own, with the resolv.conf of a Kubernetes pod. Prints those of the seeds
// in its arguments that resolve to the service.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createNameResolver } from '../../../dist/live/discovery/name-resolver.js';
import { Seeds } from '../../../dist/live/discovery/seeds.js';

const HOST = 'web.shop.svc.example';
const folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
const config = join(folder, 'resolv.conf');
const search = 'search shop.svc.example svc.example example';
writeFileSync(config, `nameserver 127.0.0.1\n${search}\noptions ndots:5\n`);
execFileSync('mount', ['--bind', config, '/etc/resolv.conf']);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const flags = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--user=root'];
const records = [
  `--host-record=${HOST},127.0.0.11`,
  `--srv-host=_gossip._tcp.${HOST},${HOST},7946`,
];
const server = spawn('dnsmasq', [...flags, ...records, '--local=/#/']);
await once(server.stderr, 'data'); // It logs once it's listening.

const seeds = new Seeds({ names: createNameResolver(), families: [4] });
const resolved = [];
for (const seed of process.argv.slice(2)) {
  const { addresses } = await seeds.resolveOne(seed);
  if (addresses.includes('127.0.0.11:7946')) resolved.push(seed);
}
console.log(JSON.stringify(resolved));
server.kill();
rmSync(folder, { recursive: true });
