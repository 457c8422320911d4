import { joinCluster } from 'hearsay';

export async function POST() {
  await (await joinCluster()).leave();
  return new Response();
}
