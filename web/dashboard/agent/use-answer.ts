import { useEffect, useMemo, useState } from 'preact/hooks';
import { connection } from './live-cluster.ts';

export interface Answer<T> {
  /** Undefined until the agent has answered. */
  readonly value?: T;
  /** Why the last request failed. */
  readonly problem?: Error;
}

/** Sends a request when the page opens, and again when one of the `reasons` changes. */
export function useAnswer<T>(ask: () => Promise<T>, reasons: readonly unknown[]): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({});
  useEffect(() => {
    let isLatest = true;
    const load = async (): Promise<void> => {
      try {
        const value = await ask();
        if (isLatest) setAnswer({ value });
      } catch (error) {
        if (isLatest) setAnswer((before) => ({ ...before, problem: error as Error }));
      }
    };
    void load();
    return () => void (isLatest = false);
  }, reasons);
  return answer;
}

/**
 * Asks again `refreshMs` after each answer, or later after a slow one, because that has cost the
 * cluster much work. Omits a lost connection, which the page shows.
 */
export function usePolledAnswer<T>(ask: () => Promise<T>, refreshMs = REFRESH_MS): Answer<T> {
  const [round, setRound] = useState(0);
  const askedMs = useMemo(() => performance.now(), [round]);
  const answer = useAnswer(ask, [round]);
  const isLive = connection.value.state === 'live';
  useEffect(() => {
    const pauseMs = Math.min(SLOW_FACTOR * (performance.now() - askedMs), PAUSE_MS_MAX);
    const timer = isLive
      ? setTimeout(() => setRound(round + 1), Math.max(pauseMs, refreshMs))
      : undefined;
    return () => clearTimeout(timer);
  }, [answer, isLive]);
  const { problem: _problem, ...known } = answer;
  return isLive ? answer : known;
}

const REFRESH_MS = 1000;
/** The pause is this many times as long as the answer took, up to a maximum. */
const SLOW_FACTOR = 4;
const PAUSE_MS_MAX = 15_000;
