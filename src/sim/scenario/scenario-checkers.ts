import { Accuracy } from '../checkers/accuracy.ts';
import { Bounded } from '../checkers/bounded.ts';
import { BrokenMinority } from '../checkers/broken-minority.ts';
import { Completeness } from '../checkers/completeness.ts';
import { Convergence } from '../checkers/convergence.ts';
import { DataAgreement } from '../checkers/data-agreement.ts';
import { Departure } from '../checkers/departure.ts';
import { Invariants } from '../checkers/invariants.ts';
import { NoFalseFailure } from '../checkers/no-false-failure.ts';
import { NoGhosts } from '../checkers/no-ghosts.ts';
import { NoResurrection } from '../checkers/no-resurrection.ts';
import { NoStuckSuspicion } from '../checkers/no-stuck-suspicion.ts';
import { OneLife } from '../checkers/one-life.ts';
import { WatchedCrash } from '../checkers/watched-crash.ts';
import type { Fault } from '../faults/fault.ts';
import type { Checker } from '../checkers/checker.ts';
import { UsageError } from '../../core/index.ts';
import type { ObservedHost, ObservedRun } from './scenario-design.ts';
import type { ScenarioCheck } from './scenario.ts';

interface CheckedRun extends Pick<ObservedRun, 'elapsedMs' | 'hosts' | 'on'> {
  readonly marks: ReadonlyMap<string, number>;
  host(name: string): ObservedHost & { readonly watchers: readonly number[] };
}

/**
 * Creates the checker that a scenario asks for.
 *
 * @param checked gets the number of times that each rare check was reached
 * @param beforeFault subscribes to the faults of the scenario
 */
export function checkerOf(
  check: ScenarioCheck,
  run: CheckedRun,
  checked: Map<string, number>,
  beforeFault: (listener: (fault: Fault) => void) => void,
): Checker {
  switch (check.type) {
    case 'completeness':
      return new Completeness(check);
    case 'accuracy':
      return new Accuracy(check);
    case 'no-resurrection':
      return new NoResurrection();
    case 'convergence':
      return new Convergence(check);
    case 'bounded':
      return new Bounded(check);
    case 'one-life':
      return new OneLife(check);
    case 'invariants':
      return new Invariants(run.marks);
    case 'departure':
      return new Departure(check);
    case 'no-ghosts':
      return new NoGhosts(check);
    case 'no-stuck-suspicion':
      return new NoStuckSuspicion(check);
    case 'no-false-failure': {
      const checker = new NoFalseFailure(run.hosts);
      beforeFault((fault) => checker.handleFault(fault));
      run.on((host, event) => checker.handleEvent(host, event));
      return checker;
    }
    case 'watched-crash': {
      const checker = new WatchedCrash(check);
      beforeFault((fault) => {
        if (fault.type !== 'crash') return;
        const { name, self: instance, watchers: indices } = run.host(fault.node);
        const watchers = indices.map((index) => run.hosts[index]!.name);
        checker.handleCrash({ atMs: Math.round(run.elapsedMs), name, instance, watchers });
      });
      return checker;
    }
    case 'broken-minority': {
      const checker = new BrokenMinority(check);
      run.on((host, event) => checker.handleEvent(host.name, event, run.elapsedMs));
      return checker;
    }
    case 'data':
      return new DataAgreement(check, (name) => checked.set(name, (checked.get(name) ?? 0) + 1));
    default:
      throw new UsageError('BAD_OPTION', `no such check: ${JSON.stringify(check)}`);
  }
}
