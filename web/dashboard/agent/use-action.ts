import { useState } from 'preact/hooks';

export interface Action {
  /** For clicks and submitted forms. */
  readonly run: (event: Event) => void;
  readonly isRunning: boolean;
  /** Why the last request failed. */
  readonly problem?: Error;
}

/** Sends a request when a person asks for it. */
export function useAction(send: () => Promise<unknown>): Action {
  const [state, setState] = useState<Omit<Action, 'run'>>({ isRunning: false });
  const attempt = async (): Promise<void> => {
    setState({ isRunning: true });
    try {
      await send();
      setState({ isRunning: false });
    } catch (error) {
      setState({ isRunning: false, problem: error as Error });
    }
  };
  const run = (event: Event): void => {
    event.preventDefault();
    void attempt();
  };
  return { ...state, run };
}
