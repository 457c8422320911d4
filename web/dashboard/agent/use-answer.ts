import { useEffect, useMemo, useState } from 'preact/hooks';
import { connection } from './live-cluster.ts';

export interface Answer<T> {
  /** Undefined until the agent has answered. */
  readonly value?: T;
  /** Why the last request failed. */
  readonly problem?: Error;
}

export interface PolledAnswer<T> extends Answer<T> {
  /** True if the agent has been unreachable or unresponsive since it sent the value. */
  readonly isStale: boolean;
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
export function usePolledAnswer<T>(ask: () => Promise<T>, refreshMs = REFRESH_MS): PolledAnswer<T> {
  const [round, setRound] = useState(0);
  const askedMs = useMemo(() => performance.now(), [round]);
  const answer = useAnswer(ask, [round]);
  const tookMs = useMemo(() => performance.now() - askedMs, [answer]);
  const [outdated, setOutdated] = useState<Answer<T>>();
  const { state } = connection.value;
  const isConnected = state !== 'lost' && state !== 'ended';
  useEffect(() => {
    if (!isConnected) setOutdated(answer);
    if (state !== 'live') return undefined;
    const waitMs = Math.max(refreshMs, Math.min(SLOW_FACTOR * tookMs, PAUSE_MS_MAX));
    const timers = [
      setTimeout(() => setRound(round + 1), waitMs),
      // A frozen agent keeps its connections open, so only a deadline reveals it.
      setTimeout(() => setOutdated(answer), waitMs + OVERDUE_MS),
    ];
    return () => timers.forEach(clearTimeout);
  }, [answer, state]);
  const { problem, ...known } = answer;
  const isStale = !isConnected || problem !== undefined || outdated === answer;
  return { ...(state === 'live' ? answer : known), isStale };
}

/** Far longer than a busy agent takes to answer. */
const OVERDUE_MS = 4000;
const REFRESH_MS = 1000;
/** The pause is this many times as long as the answer took, up to a maximum. */
const SLOW_FACTOR = 4;
const PAUSE_MS_MAX = 15_000;
