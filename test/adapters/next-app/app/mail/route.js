import { cluster } from '../shared.js';

export async function POST() {
  await cluster.topic('mail').publish('hello');
  return new Response(cluster.name);
}
