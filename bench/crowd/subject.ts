import { fork, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Crowd } from '../../test/support/crowd/crowd.ts';
import type { Use } from './app-peer.ts';
import type { Stall } from './meter-peer.ts';

/** A real process that has joined a crowd. */
export interface Subject {
  readonly child: ChildProcess;
  /** Only an agent has these two. */
  readonly http: string;
  readonly socket: string;
}

export const CLI = join(process.cwd(), 'dist', 'cli', 'main.js');

export function startAgent(crowd: Crowd): Promise<Subject> {
  const flags = [
    '--name',
    `bench-${process.pid}`,
    '--bind',
    '127.0.0.1:0',
    '--http',
    '127.0.0.1:0',
  ];
  return start(CLI, ['agent', '--json', ...flags, ...crowd.agentFlags]);
}

export function startApp(crowd: Crowd, use: Use): Promise<Subject> {
  const options = JSON.stringify({ name: use, ...crowd.joinOptions });
  return start(join(import.meta.dirname, 'app-peer.js'), [options, use]);
}

export async function stop({ child }: Subject): Promise<void> {
  if (child.kill()) await once(child, 'exit');
}

/** The longest delay of the subject's event loop during `work`. */
export async function longestStall(
  { child }: Subject,
  work: () => Promise<unknown>,
): Promise<Stall> {
  child.send('start');
  await once(child, 'message');
  await work();
  child.send('stop');
  return (await once(child, 'message'))[0] as Stall;
}

async function start(file: string, args: readonly string[]): Promise<Subject> {
  const execArgv = ['--import', join(import.meta.dirname, 'meter-peer.js')];
  const child = fork(file, args, { execArgv, stdio: ['ignore', 'pipe', 'ignore', 'ipc'] });
  for await (const line of createInterface(child.stdout!))
    return { ...(JSON.parse(line) as Subject), child };
  throw new Error(`${file} ${args.join(' ')} exited before it had joined`);
}
