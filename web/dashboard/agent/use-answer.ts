import { useEffect, useState } from 'preact/hooks';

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
