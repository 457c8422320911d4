// Runs in a network of its own, with the resolver of the system: nodes that know only the name of
// their service, as in Kubernetes. Prints the members after the start, and after one was replaced.
import { execFileSync, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { joinCluster } from '../../../dist/bundle/entries/hearsay.js';

const folder = mkdtempSync(join(tmpdir(), 'hearsay-test-'));
const [hosts, resolver] = ['hosts', 'resolv.conf'].map((name) => join(folder, name));
writeFileSync(hosts, '');
writeFileSync(resolver, 'nameserver 127.0.0.1\nsearch default.svc.example\noptions ndots:5\n');
execFileSync('mount', ['--bind', resolver, '/etc/resolv.conf']);
execFileSync('ip', ['link', 'set', 'lo', 'up']);
const flags = ['--no-daemon', '--conf-file=/dev/null', '--no-resolv', '--no-hosts', '--user=root'];
const server = spawn('dnsmasq', [...flags, `--addn-hosts=${hosts}`, '--local=/#/'], {
  stdio: 'ignore',
});

const publish = (...ips) => {
  writeFileSync(hosts, ips.map((ip) => `${ip} gossip.default.svc.example\n`).join(''));
  server.kill('SIGHUP'); // Reads the file again.
};
const start = async (name, ip) =>
  joinCluster({
    name,
    bind: ip,
    seeds: ['gossip'],
    preset: 'local',
    resolveIntervalMs: 200,
    retry: true,
    startAloneAfterMs: 1000,
  });
const printMembers = async (clusters) => {
  const lists = () => clusters.map(({ members }) => [...members].map(({ name }) => name).sort());
  while (lists().some((list) => list.length !== clusters.length || `${list}` !== `${lists()[0]}`)) {
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  console.log(lists()[0].join(' '));
};

// Each starts alone, because the service has no address yet.
const [a, b, c] = await Promise.all([
  start('a', '127.0.0.11'),
  start('b', '127.0.0.12'),
  start('c', '127.0.0.13'),
]);
publish('127.0.0.11', '127.0.0.12', '127.0.0.13');
await printMembers([a, b, c]);
await a.leave();
publish('127.0.0.12', '127.0.0.13', '127.0.0.14');
const d = await start('d', '127.0.0.14');
await printMembers([b, c, d]);
await Promise.all([b, c, d].map((cluster) => cluster.leave()));
server.kill();
rmSync(folder, { recursive: true });
