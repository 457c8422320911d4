/** The simulated counterpart of `live/discovery/watch-port.ts`. It polls, and causes no traffic. */
import type { PortResult } from '../../membership/discovery/report.ts';
import type { PortState } from '../transport/port-state.ts';
import type { ProgramRun } from './program-run.ts';

/** Reports whether a port accepts a connection, and later how that ends. Returns its stop. */
export function watchSimulatedPort(
  run: Pick<ProgramRun, 'after'>,
  probe: () => PortState,
  connectMsMax: number,
  report: (result: PortResult) => void,
): () => void {
  const first = probe();
  if (typeof first === 'string')
    return run.after(first === 'silent' ? connectMsMax : 0, () => report(first));
  let silentMs = 0;
  const check = (): void => {
    const state = probe();
    silentMs = state === 'silent' ? silentMs + CHECK_MS : 0;
    const isOpen = state === 'silent' ? silentMs < KEEP_ALIVE_TIMEOUT_MS : state === first;
    if (isOpen) stop = run.after(CHECK_MS, check);
    else report(state === 'silent' ? state : 'refused');
  };
  let stop = run.after(0, () => {
    stop = run.after(CHECK_MS, check);
    report('open');
  });
  return () => stop();
}

/** Short compared with the one-second ticks of the list of missing processes. */
const CHECK_MS = 250;
/** Five idle seconds and ten keep-alive probes, as on a real connection. */
const KEEP_ALIVE_TIMEOUT_MS = 15_000;
