import { useEffect, useRef, useState } from 'preact/hooks';
import type { HearsayError } from '../../../src/core/index.ts';
import { connection, heartbeat, recoveries, staleSince } from './live-cluster.ts';

export interface Answer<T> {
  /** Undefined until the agent has answered. */
  readonly value?: T;
  /** Why the last request failed. */
  readonly problem?: Error;
}

export interface PolledAnswer<T> extends Answer<T> {
  /** True if the whole page is stale, or the last request failed. */
  readonly isStale: boolean;
}

/**
 * Sends a request when the page opens, when one of the `reasons` changes, and when the agent is
 * back after an outage. The outage itself is no `problem`, because the whole page shows it.
 */
export function useAnswer<T>(ask: () => Promise<T>, reasons: readonly unknown[]): Answer<T> {
  const { problem, ...known } = useLatestAnswer(ask, reasons);
  return problem === undefined || staleSince.value !== undefined ? known : { ...known, problem };
}

/**
 * Asks again `refreshMs` after each answer, or later if the answers are slow, because they then
 * cost the cluster much work.
 */
export function usePolledAnswer<T>(ask: () => Promise<T>, refreshMs = REFRESH_MS): PolledAnswer<T> {
  const [round, setRound] = useState(0);
  const timing = useRef({ askedMs: 0, tookMs: Infinity }).current;
  const answer = useLatestAnswer(async () => {
    timing.askedMs = performance.now();
    return ask();
  }, [round]);
  useEffect(() => {
    if (Object.keys(answer).length === 0) return undefined;
    const tookMs = performance.now() - timing.askedMs;
    // A single slow answer only shows that the agent or the browser was paused.
    const pauseMs = Math.min(SLOW_FACTOR * Math.min(tookMs, timing.tookMs), PAUSE_MS_MAX);
    timing.tookMs = tookMs;
    const timer = setTimeout(() => setRound(round + 1), Math.max(refreshMs, pauseMs));
    return () => clearTimeout(timer);
  }, [answer]);
  const { problem, ...known } = answer;
  const isStale = staleSince.value !== undefined || problem !== undefined;
  return { ...(connection.value.state === 'live' ? answer : known), isStale };
}

function useLatestAnswer<T>(ask: () => Promise<T>, reasons: readonly unknown[]): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({});
  useEffect(() => {
    let isLatest = true;
    const retry = async (error: unknown): Promise<T> => {
      if ((error as HearsayError).code !== 'NO_AGENT') throw error;
      await heartbeat.next();
      if (!isLatest) throw error;
      return ask();
    };
    const load = async (): Promise<void> => {
      try {
        const value = await ask().catch(retry);
        if (isLatest) setAnswer({ value });
      } catch (error) {
        if (isLatest) setAnswer((before) => ({ ...before, problem: error as Error }));
      }
    };
    void load();
    return () => void (isLatest = false);
  }, [...reasons, recoveries.value]);
  return answer;
}

const REFRESH_MS = 1000;
/** The pause is this many times as long as the answers take, up to a maximum. */
const SLOW_FACTOR = 4;
const PAUSE_MS_MAX = 15_000;
