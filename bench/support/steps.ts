/** Both sides of a `StepProcess` that can be profiled. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { dirname, join } from 'node:path';
import type { StepCall, StepProcess, StepReply } from '../../test/support/step-process.ts';

const profiler = new Session();

export const PROFILE_STEPS = {
  async startProfile(): Promise<void> {
    profiler.connect();
    await profiler.post('Profiler.enable');
    await profiler.post('Profiler.start');
  },

  async saveProfile(file: string): Promise<void> {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, JSON.stringify((await profiler.post('Profiler.stop')).profile));
  },
};

/** Answers the calls of the parent process. */
export function serve(steps: Record<string, (...args: never[]) => unknown>): void {
  const answer = async ({ id, step, args }: StepCall): Promise<void> => {
    process.send!({ id, result: await steps[step]!(...(args as never[])) } satisfies StepReply);
  };
  process.on('message', (call: StepCall) => void answer(call));
}

/** Starts to profile the processes, if there is a folder. Returns the function that saves. */
export async function profile(
  peers: readonly Pick<StepProcess<typeof PROFILE_STEPS>, 'ask'>[],
  folder: string | undefined,
  name: string,
): Promise<() => Promise<unknown>> {
  if (folder === undefined) return async () => {};
  await Promise.all(peers.map((peer) => peer.ask('startProfile')));
  const fileOf = (index: number) => join(folder, `${name}-${index}.cpuprofile`);
  return () => Promise.all(peers.map((peer, i) => peer.ask('saveProfile', fileOf(i))));
}

/** All processes of a machine share this clock. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
