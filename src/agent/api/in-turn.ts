/**
 * Shares the event loop. Node.js would handle all waiting requests at once, and a thousand slow
 * ones would keep it from probes and lease renewals for longer than they may take.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';

let turn: { readonly endMs: number; readonly over: Promise<void> } | undefined;

/** Runs `work` now, or in a later turn of the event loop if this one has taken too long. */
export async function inTurn<T>(work: () => T): Promise<Awaited<T>> {
  while (turn !== undefined && performance.now() > turn.endMs) await turn.over;
  turn ??= { endMs: performance.now() + TURN_MS, over: nextTurn().then(() => (turn = undefined)) };
  return await work();
}

const TURN_MS = 10;
