import { KNOWN_PERCENTS } from '../../measures/change-spread.ts';
import type { SimTexts } from './english.ts';
import { printable } from '../../../core/printable.ts';
import { ANY_SCALE } from '../../runner/experiment.ts';

/** Digits after the point, in the order of the table. */
const DIGITS: Readonly<Record<keyof SimTexts['measures'], number>> = {
  crashDetectedMs: 0,
  crashUnreachableMs: 0,
  eventCopiesPerNode: 2,
  eventCopiesMax: 0,
  eventHopsPerNode: 2,
  eventHopsMax: 0,
  eventMissedPercent: 2,
  mapMissedPercent: 2,
  valueMissedPercent: 2,
  messagesPerWrite: 1,
  writeLatencyMedianMs: 0,
  writeLatencyMaxMs: 0,
  failovers: 1,
  writeStoredMs: 0,
  sendAnsweredMs: 0,
  lockGrantedMs: 0,
  jobDecidedMs: 0,
  refusedCalls: 0,
  missingMembers: 2,
  staleMembers: 2,
  missingMembersPercent: 2,
  staleMembersPercent: 2,
  oldestStaleMs: 0,
  separatedMs: 0,
  stoppedNodes: 1,
  healedMs: 0,
  falseSuspicions: 1,
  falseDeaths: 1,
  pausedDeaths: 1,
  unsoundMembers: 1,
  resurrections: 1,
  updatesQueuedMax: 0,
  probesPerNodePerSecond: 2,
  messagesPerNodePerSecond: 1,
  messagesPerSecondMax: 1,
  bytesPerNodePerSecond: 0,
  bytesPerSecondMax: 0,
  bytesBetweenZonesPerSecond: 0,
  cpuMsPerNodePerSecond: 2,
};

/** A measure as tables and charts show it. */
export interface ShownMeasure {
  /** Its name in JSON and CSV. */
  readonly key: string;
  readonly label: string;
  readonly digits: number;
}

/** All measures in the order of the table: by change, then the others. */
export function shownMeasures(texts: SimTexts): ShownMeasure[] {
  const { changes, known, measures, typical, unfinished } = texts;
  const others = new Set(
    Object.entries(DIGITS).map(([key, digits]) => {
      return { key, label: measures[key as keyof typeof DIGITS], digits };
    }),
  );
  const byChange = Object.entries(changes).flatMap(([kind, change]) => {
    const more = [...others].filter(({ key }) => key.startsWith(kind));
    for (const measure of more) others.delete(measure);
    const spread = KNOWN_PERCENTS.map((percent) => {
      return { key: `${kind}Known${percent}Ms`, label: known(change, percent), digits: 0 };
    });
    return [
      ...more,
      ...spread,
      { key: `${kind}TypicalMs`, label: typical(change), digits: 0 },
      { key: `${kind}Unfinished`, label: unfinished(change), digits: 1 },
    ];
  });
  return [...byChange, ...others];
}

/** True if a value gives its measure a row in a table. Refusals have a table of their own. */
export function needsRow(key: string, value: number | null | undefined): boolean {
  const isRare = /^(unsoundMembers|stoppedNodes|(event|map)MissedPercent|\w+Unfinished)$/.test(key);
  return value !== undefined && key !== 'refusedCalls' && !(isRare && value === 0);
}

export function shownMeasure(key: string, texts: SimTexts): ShownMeasure {
  return (
    shownMeasures(texts).find((one) => one.key === key) ?? {
      key,
      label: printable(key),
      digits: ANY_SCALE,
    }
  );
}
