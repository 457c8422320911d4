/** Identifies a run by what produces it, so that any plan can reuse its saved result. */
import { hash } from 'node:crypto';
import { version } from '../../../live/version.ts';
import type { Scenario } from '../../../sim/scenario/scenario.ts';
import type { PlannedRun } from '../../runner/plan.ts';
import type { OwnProgram } from '../own/loaded-design.ts';

export function scenarioRunId(scenario: Scenario, own?: OwnProgram): string {
  const { build: _build, description: _description, title: _title, ...run } = scenario;
  if (own?.design.name !== run.design) return hashOf([version, run]);
  // A flag with one value is an option of the design, but a list of them is in the scenarios.
  const { options, topology = run.topology } = own.design;
  const withOptions = <T extends { readonly config?: object }>(part: T): T =>
    part.config ? { ...part, config: { ...part.config, ...options } } : part;
  const nodes = typeof run.nodes === 'number' ? run.nodes : run.nodes.map(withOptions);
  return hashOf([version, { ...withOptions(run), nodes, topology }, own.fingerprint]);
}

export function experimentRunId({ name, seed, settings }: PlannedRun, own?: OwnProgram): string {
  const run = [version, name, settings, seed];
  const { design, fanout, interval, mode, peers, topology } = settings as Record<string, string>;
  if (own === undefined || own.design.name !== design) return hashOf(run);
  // A flag with one value is also an option of the design, but a list of them is not.
  const options = { fanout, intervalMs: interval, mode, peers, ...own.design.options };
  return hashOf([...run, options, own.design.topologyOf(topology), own.fingerprint]);
}

/** Hashes JSON data, in which the order of keys doesn't count. */
export function hashOf(data: unknown): string {
  return hash('sha256', JSON.stringify(data, withSortedKeys)).slice(0, HASH_DIGITS);
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** 64 bits. Two of a million runs collide with a probability of 3 in 10^8. */
const HASH_DIGITS = 16;
