// Three processes schedule the same job every second, and one runs it: node examples/run-once.mjs
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { joinCluster } from 'hearsay';

const voters = ['a', 'b', 'c'];
const [name, ...seeds] = process.argv.slice(2);
await (name === undefined ? demo() : schedule());

async function schedule() {
  const cluster = await joinCluster({ name, bind: '127.0.0.1:0', seeds });
  process.on('disconnect', () => process.exit()).send(cluster.self.address);
  await once(process, 'message'); // All voters have started.
  while (cluster.phase === 'running') {
    const due = new Date(Math.floor(Date.now() / 1000 + 1) * 1000); // The next full second.
    const key = `report/${due.toISOString()}`;
    const result = await cluster.runOnce(key, { due, voters, timeoutMs: 800 }, () => {
      console.log(`${key} runs on ${name}`);
    });
    if (result === 'no-majority') console.log(`${key} is skipped: ${name} finds no majority`);
  }
}

async function demo() {
  const children = [];
  for (const voter of voters) {
    const child = fork(import.meta.filename, [voter, ...seeds]);
    seeds.push((await once(child, 'message'))[0]);
    children.push(child);
  }
  for (const child of children) child.send('start');
  for (const [i, child] of children.entries()) {
    await sleep(3500 - (Date.now() % 1000));
    console.log(`${voters[i]} is killed`);
    child.kill('SIGKILL');
  }
}
