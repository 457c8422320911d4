// Many members in one process. Arguments: their number, their `joinCluster` options as JSON, and a
// member's name. After a line of input, they all keep calling that member.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from 'hearsay';

const [count, options, callee] = process.argv.slice(2);
const print = (line) => process.stdout.write(`${line}\n`);

const clusters = [];
for (let i = 0; i < Number(count); i++) {
  const cluster = await joinCluster({ ...JSON.parse(options), name: `caller-${i}` });
  cluster.on('member-failed', ({ member, lost = false }) =>
    print(`failed ${member.name}, lost: ${lost}`),
  );
  clusters.push(cluster);
}
while (!clusters.every(({ members }) => members.size > clusters.length)) await sleep(100);
print('joined');

await once(process.stdin, 'data');
for (;;) {
  // The large payload doesn't fit in a packet, so it needs a connection.
  for (const payload of ['x', 'x'.repeat(2000)]) {
    for (const cluster of clusters) cluster.send(callee, 'echo', payload).catch(() => {});
  }
  await sleep(1000);
}
