/**
 * Blocked UDP and a small MTU in some of the random scenarios. They may last until the end, because
 * every guarantee must hold with them. The rest of a seed stays the same.
 */
import { Xoshiro128 } from '../../../core/index.ts';
import type { ScenarioFault } from '../../../sim/scenario/scenario.ts';
import type { ProgramOptions } from './data-writes.ts';
import { Choices } from '../../basics/scenario-choices.ts';

/** @param hasFallback false if the options keep packets from using TCP */
export function packetFaults(
  seed: number,
  options: ProgramOptions,
  hasFallback: boolean,
): ScenarioFault[] {
  const choices = new Choices(new Xoshiro128(seed, 'packets'));
  const mtu = choices.chance(SHARE) ? [{ atMs: 0, type: 'mtu', bytes: 1280 } as const] : [];
  return hasFallback && choices.chance(SHARE) ? [...mtu, ...udpCut(choices, options)] : mtu;
}

function udpCut(choices: Choices, { fromMs, names, untilMs }: ProgramOptions): ScenarioFault[] {
  const name = 'no UDP';
  const some = (): string[] =>
    choices.pickSome(names, choices.chance(0.5) ? 1 : choices.between(1, names.length));
  const where = choices.pick([{}, { from: some() }, { to: some() }, { from: some(), to: some() }]);
  // Only nodes that have started can be named.
  const isFromStart = Object.keys(where).length === 0 && choices.chance(0.5);
  const atMs = isFromStart ? 0 : choices.between(fromMs, untilMs);
  const cut: ScenarioFault = { atMs, type: 'udp-cut', ...where, name };
  if (choices.chance(0.5)) return [cut];
  return [cut, { atMs: choices.between(Math.max(atMs, fromMs), untilMs), type: 'heal', name }];
}

/** Fraction of scenarios with each of the two faults. */
const SHARE = 0.2;
