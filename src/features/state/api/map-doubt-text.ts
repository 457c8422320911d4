import { listedNames } from '../../../core/listed-names.ts';
import type { MapDoubt } from '../sync/map-search.ts';

/** Says why the map can't be read, and how to get out of that state. */
export function mapDoubtText({ unanswered }: MapDoubt): string {
  if (unanswered.length === 0) return 'it is still being copied';
  return (
    `there is no answer from ${listedNames(unanswered)}, so the cluster's map may be out of ` +
    'reach. It opens when that answers, or is no longer listed as a seed. To accept an ' +
    'empty map instead, restart one process with HEARSAY_START_ALONE_AFTER=1 or ' +
    '`startAloneAfterMs`'
  );
}

/** Says why a node without other members can't confirm a write by itself. */
export function cutOffText(unreached: readonly string[]): string {
  return (
    `this node may be cut off from ${listedNames(unreached)}: repair the network, or start one ` +
    'of them. To go on alone, restart it with HEARSAY_START_ALONE_AFTER=1 or `startAloneAfterMs`'
  );
}
