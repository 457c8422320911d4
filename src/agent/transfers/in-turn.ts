/**
 * Shares the event loop. Node.js would handle all waiting requests at once, and a thousand slow
 * ones would keep it from probes and lease renewals for longer than they may take.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';
import { collectIfShort } from './collect-garbage.ts';

let turn: { readonly endMs: number; readonly over: Promise<void> } | undefined;

/** Runs `work` now, or in a later turn of the event loop if this one has taken too long. */
export async function inTurn<T>(work: () => T): Promise<Awaited<T>> {
  while (performance.now() > (turn?.endMs ?? Infinity)) await turn!.over;
  turn ??= { endMs: performance.now() + TURN_MS, over: endTurn() };
  collectIfShort();
  return await work();
}

/** The loop accepts only one connection in each turn, so a long one is followed by short ones. */
async function endTurn(): Promise<void> {
  const startMs = performance.now();
  await nextTurn();
  const tookMs = performance.now() - startMs;
  if (tookMs > TURN_MS) await sleep(Math.min(tookMs * REST_SHARE, REST_MS_MAX));
  turn = undefined;
}

const REST_SHARE = 1 / 3;
const REST_MS_MAX = 50;
const TURN_MS = 10;
