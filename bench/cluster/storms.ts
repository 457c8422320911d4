/** Failures of each feature in simulated storms, by kind of fault. */
import * as measures from '../../test/storms/measures.ts';
import { STORM_KINDS, sumOf, sumOfStorms, type Storm } from '../../test/storms/storm.ts';
import { count, seeds, type Bench } from '../support/measurement.ts';

export const STORMS: Readonly<Record<string, Bench>> = {
  'storms-run-once': storms(measures.measureRunOnce, 84, 'run twice', (sums) => ({
    jobs: count(sums.jobs),
    faults: count(sums.faults),
    'run twice': count(sums.twice),
    skipped: share(sums.skipped, sums.jobs),
    'twice if the member list chooses': share(sums.twiceByRing, sums.jobs),
  })),
  'storms-send': storms(measures.measureSend, 20, 'twice or out of order', (sums) => ({
    messages: count(sums.sent),
    'twice or out of order': count(sums.wrong),
    rejected: share(sums.rejected, sums.sent),
    'rejected but handled': share(sums.rejectedButHandled, sums.sent),
  })),
  'storms-calls': storms(measures.measureCalls, 20, 'run twice or left waiting', (sums) => ({
    calls: count(sums.calls),
    'run twice or left waiting': count(sums.wrong + sums.silent),
    rejected: share(sums.rejected, sums.calls),
    'result dropped': count(sums.dropped),
  })),
  'storms-services': storms(measures.measureServices, 20, 'wrong or left waiting', (sums) => ({
    calls: count(sums.calls),
    'wrong or left waiting': count(sums.wrong + sums.stuck),
    rejected: share(sums.rejected, sums.calls),
  })),
  'storms-ring': storms(measures.measureRing, 20, 'wrong at the end', (sums) => ({
    'time without an owner': share(sums.none, sums.samples),
    'time with several owners': share(sums.several, sums.samples),
    'wrong at the end': count(sums.wrongAtEnd),
  })),
  'storms-writes': storms(measures.measureWrites, 20, 'confirmed but lost', (sums) => ({
    writes: count(sums.writes),
    rejected: share(sums.rejected, sums.writes),
    'confirmed but lost': count(sums.lost),
    'lost without waiting': count(sums.lostWithoutWait),
  })),
};

/**
 * The documentation splits `measured` into the columns of a table. `zero` names one that must be 0.
 */
function storms<C extends Record<string, number>>(
  measure: (storm: Storm) => Promise<C>,
  runs: number,
  zero: string,
  columnsOf: (sums: C) => Record<string, string>,
): Bench {
  return async function* (options) {
    const { length } = seeds(runs, options);
    const rows: C[] = [];
    for (const kind of [...STORM_KINDS, 'total'] as const) {
      const sums = kind === 'total' ? sumOf(rows) : await sumOfStorms(measure, kind, length);
      rows.push(sums);
      const columns = columnsOf(sums);
      const measured = Object.entries(columns)
        .map((column) => column.join(': '))
        .join('; ');
      yield {
        what: kind,
        on: `${length} storms of each kind`,
        measured,
        target: `${zero}: 0`,
        met: columns[zero] === '0',
      };
    }
  };
}

function share(part: number, all: number): string {
  return part === 0 ? '0' : `${Number(((100 * part) / all).toPrecision(2))} %`;
}
