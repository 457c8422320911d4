/** The file of `--design` in this thread. Nothing else loads code. */
import { workerData } from 'node:worker_threads';
import type { ScenarioDesigns } from '../../../sim/scenario/scenario-design.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import { OwnDesign } from '../../own/own-design.ts';
import type { OwnOptions } from '../../own/own-config.ts';
import { FileError, type OwnFile } from '../../own/own-file.ts';
import type { PoolWork } from '../../pool/run-all.ts';
import type { MeasuredRun } from '../../scenario/measure-scenario.ts';
import { SCENARIO_DESIGNS } from '../../designs/scenario-designs.ts';
import { scenarioWork } from '../../runner/scenario-work.ts';
import { Activity } from './activity.ts';
import { loadFile } from './load-file.ts';
import type { Topology } from '../../../sim/scenario/topology.ts';

/** A user's protocol, and what identifies its code. */
export interface OwnProgram {
  readonly design: OwnDesign;
  readonly fingerprint: string;
}

let loaded: OwnDesign | undefined;
let fingerprintOf: (() => string) | undefined;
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
  const { reload, sourceHash, ...file } = { ...(await loadFile(path, activity)), ...ignored };
  loaded = new OwnDesign(file, options, topology);
  fingerprintOf = () => [trialHashOf(file, options), sourceHash(), check].join();
  reset = reload && (async () => Object.assign(file, await reload(), ignored));
  await reset?.(); // The constructor has made trial runs.
  return loaded;
}

/**
 * Shows some changes outside the source, as in a data file or an environment variable. It omits
 * the options that can be lists, so that adding a value keeps the runs of the others.
 */
function trialHashOf(file: OwnFile, options: OwnOptions): string {
  const { fanout: _fanout, intervalMs: _ms, mode: _mode, peers: _peers, ...fixed } = options;
  try {
    return new OwnDesign(file, fixed).trialHash;
  } catch (error) {
    if (!(error instanceof FileError)) throw error;
    return loaded!.trialHash; // The program needs one of those options.
  }
}

export function ownProgram(): OwnProgram | undefined {
  return loaded && { design: loaded, fingerprint: fingerprintOf!() };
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
