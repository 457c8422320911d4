import { connection } from 'next/server';
import cache from '../../cache.mjs';

export async function GET() {
  await connection();
  const cluster = await cache.getCluster();
  return new Response(cluster?.name ?? 'not joined');
}
