/** Half-broken minorities of many sizes, with each defect. */
import { DEFECTS, type Defect } from '../../src/lab/verify/search/half-broken.ts';
import { breakGroup } from '../../test/membership/broken-group.ts';
import type { BenchOptions, Measurement } from '../support/measurement.ts';

/** Sizes of cluster and group: one member, a tenth, a third, and the largest minority. */
export function minorities(sizes: readonly number[]): { nodes: number; broken: number }[] {
  return sizes.flatMap((nodes) => {
    const counts = [1, Math.ceil(nodes / 10), Math.floor(nodes / 3), Math.ceil(nodes / 2) - 1];
    return [...new Set(counts)].map((broken) => ({ nodes, broken }));
  });
}

export function halfBrokenGroups({ quick }: BenchOptions): Measurement {
  const setUps = minorities(quick ? [3, 10] : [3, 5, 10, 20, 50]);
  const runs = DEFECTS.flatMap((defect) =>
    setUps.flatMap((setUp) => variantsOf(defect).map((how) => ({ ...setUp, ...how, defect }))),
  );
  let [harmed, marked, due] = [0, 0, 0];
  for (const [i, run] of runs.entries()) {
    const result = breakGroup({ ...run, seed: i + 1 });
    harmed += result.harmed.length;
    // At most a third of the members stay unsound.
    if (3 * run.broken > run.nodes) continue;
    due += run.broken;
    marked += run.broken - result.unmarked.length;
  }
  return {
    what:
      'a minority is deaf, mute, cut off, starved, paused, lossy or slow: healthy members that ' +
      'were unsound or dead; marked members of groups up to a third',
    on: `3 to ${setUps.at(-1)!.nodes} nodes, one to just under half broken, ${runs.length} runs`,
    measured: `${harmed}; ${marked} of ${due}`,
    target: '0; all',
    met: harmed === 0 && marked === due,
  };
}

function variantsOf(defect: Defect) {
  const rhythm = { brokenMs: 20_000, workingMs: 20_000 };
  const isCut = defect === 'deaf' || defect === 'mute' || defect === 'cut-off';
  return [{}, { rhythm }, ...(isCut ? [{ rhythm, areApart: true }] : [])];
}
