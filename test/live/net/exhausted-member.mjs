// A member that uses up its descriptors on each line `exhaust`, and frees them on `release`.
import { closeSync, openSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { joinCluster } from '../../../dist/entries/hearsay.js';

const logger = { debug() {}, info() {}, warn: console.log, error: console.log };
const cluster = await joinCluster({ name: 'seed', bind: '127.0.0.1:0', logger });
cluster.receive('troubles', () => cluster.counters().host.streamTroubles.descriptors);
const files = [];
const commands = createInterface({ input: process.stdin });
console.log(`address ${cluster.self.address}`);
for await (const command of commands) {
  for (const file of files.splice(0)) closeSync(file);
  try {
    if (command === 'exhaust') for (;;) files.push(openSync('/dev/null', 'r'));
  } catch (error) {
    console.log(error.code);
  }
}
process.exit();
