/** The file of `--design` in this thread. Nothing else loads code. */
import { workerData } from 'node:worker_threads';
import type { ScenarioDesigns } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { OwnDesign } from '../../own/own-design.ts';
import type { OwnOptions } from '../../own/own-config.ts';
import type { PoolWork } from '../../pool/run-all.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { scenarioWork } from '../../runner/scenario-work.ts';
import { Activity } from './activity.ts';
import { loadFile } from './load-file.ts';
import type { Topology } from '../../../sim/scenario/topology.ts';

let loaded: OwnDesign | undefined;
let reset: (() => Promise<unknown>) | undefined;
/** The last call of `withFreshFile`. */
let queue: Promise<unknown> = Promise.resolve();

export interface DesignRequest {
  readonly path: string;
  readonly options: OwnOptions;
  readonly topology: Topology | undefined;
  /** False ignores the file's `check`. */
  readonly check?: boolean | undefined;
}

export async function loadDesign({
  check = true,
  options,
  path,
  topology,
}: DesignRequest): Promise<OwnDesign> {
  const activity = new Activity((workerData as { activity?: SharedArrayBuffer } | null)?.activity);
  const ignored = check ? {} : { check: undefined };
  const { reload, ...file } = { ...(await loadFile(path, activity)), ...ignored };
  loaded = new OwnDesign(file, options, topology);
  reset = reload && (async () => Object.assign(file, await reload(), ignored));
  await reset?.(); // The constructor has made trial runs.
  return loaded;
}

/** Calls `run` with the file's top-level variables at their initial values. */
export function withFreshFile<R>(run: () => R): Promise<R> {
  const result = queue.then(reset).then(run);
  queue = result;
  return result;
}

/** Like `scenarioWork`, but no run of the user's file sees what an earlier one left behind. */
export function isolatedWork(scenarios: readonly Scenario[]): PoolWork<Scenario, MeasuredRun> {
  const work = scenarioWork(scenarios, knownDesigns());
  return reset ? { ...work, isolate: withFreshFile } : work;
}

export function ownDesign(): OwnDesign | undefined {
  return loaded;
}

export function knownDesigns(): ScenarioDesigns {
  return loaded ? { ...SCENARIO_DESIGNS, [loaded.name]: loaded } : SCENARIO_DESIGNS;
}
