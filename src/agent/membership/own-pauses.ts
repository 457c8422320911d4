/** Asks a member when it was paused, because to others a pause looks like a network failure. */
import { z } from 'zod';
import type { Cluster } from '../../cluster/cluster.ts';
import { HearsayError } from '../../core/index.ts';
import { PAUSES_QUERY } from '../../live/history/history-answers.ts';
import type { Member } from '../../membership/api/member.ts';
import type { MemberDetails } from '../client/messages.ts';

/** Resolves to undefined if the member doesn't say. */
export async function askForPauses(
  cluster: Cluster,
  { name, status }: Member,
): Promise<MemberDetails['pauses']> {
  if (status !== 'alive') return undefined;
  try {
    const options = { names: [name], timeoutMs: TIMEOUT_MS };
    for await (const { value } of cluster.query(PAUSES_QUERY, undefined, options)) {
      const now = Date.now();
      const pauses = answer.safeParse(value).data;
      return pauses?.map(([agoMs, forMs]) => ({ from: now - agoMs - forMs, to: now - agoMs }));
    }
  } catch (error) {
    // The other details are still useful if this node can't send a query now.
    if (!(error instanceof HearsayError)) throw error;
  }
  return undefined;
}

/** Up to 30 years, so that the resulting times are valid dates. */
const duration = z.number().min(0).max(1e12);
const answer = z.array(z.tuple([duration, duration]));
/** Longer than a round trip between continents. A hanging member delays its details this long. */
const TIMEOUT_MS = 500;
