import { useRef, useState } from 'preact/hooks';

export interface Action {
  /** Handles the submission of a form, whose button is an `ActionButton`. */
  readonly run: (event: Event) => void;
  readonly isRunning: boolean;
  /** Why the last request failed. */
  readonly problem?: Error;
}

/** Sends a request when a person asks for it, unless the previous one is still running. */
export function useAction(send: () => Promise<unknown>): Action {
  const [state, setState] = useState<Omit<Action, 'run'>>({ isRunning: false });
  // The button is disabled only after the next render.
  const isRunning = useRef(false);
  const attempt = async (): Promise<void> => {
    isRunning.current = true;
    setState({ isRunning: true });
    try {
      await send();
      setState({ isRunning: false });
    } catch (error) {
      setState({ isRunning: false, problem: error as Error });
    }
    isRunning.current = false;
  };
  const run = (event: Event): void => {
    event.preventDefault();
    if (!isRunning.current) void attempt();
  };
  return { ...state, run };
}
