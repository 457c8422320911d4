import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Results with real processes depend on the machine. */
export function machineText(): string {
  return `Node.js ${process.version}, ${cpus().length} × ${cpus()[0]?.model ?? 'unknown'}`;
}

/** Cores that other work keeps busy. The load average would still include the previous group. */
export async function busyCores(): Promise<number> {
  const before = busyMs();
  await sleep(SAMPLE_MS);
  return Number(((busyMs() - before) / SAMPLE_MS).toFixed(2));
}

/** Total time for which the cores of this machine have worked, for any process. */
export function busyMs(): number {
  return cpus().reduce((sum, { times: t }) => sum + t.user + t.nice + t.sys + t.irq, 0);
}

const SAMPLE_MS = 3000;
