/** Asks the program of a package what it accepts, without running any command. */
import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

export interface Parsed {
  /** For each line, `accepted` or the code of its error. */
  readonly outcomes: readonly string[];
  /** The flags in the help of each command, by its full name such as `hearsay sim run`. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
}

export async function parseCommands(
  folder: string,
  lines: readonly (readonly string[])[],
): Promise<Parsed> {
  const worker = new Worker(new URL('parse-commands.mjs', import.meta.url), {
    workerData: { folder, lines },
    env: {},
    stdout: true,
    stderr: true,
  });
  worker.stdout.resume();
  worker.stderr.resume();
  const [parsed] = (await once(worker, 'message')) as [Parsed];
  await worker.terminate();
  return parsed;
}
