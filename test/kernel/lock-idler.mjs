// Joins and uses no lock. At SIGUSR2 it logs the bytes that it has sent. OPTIONS names the node.
import { joinCluster } from 'hearsay';
import { join } from './lock-member.mjs';

const { OPTIONS } = process.env;
const cluster = await (OPTIONS ? joinCluster(JSON.parse(OPTIONS)) : join());
process.on('SIGUSR2', () => {
  const { packetBytesOut, streamBytesOut } = cluster.counters().host;
  console.log('has sent', packetBytesOut + streamBytesOut, 'to', cluster.members.size);
});
console.log('is idle');
