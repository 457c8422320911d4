/** The recipe for pm2 under continuous requests, through reloads and 4 → 6 → 1 → 4 processes. */
import { join, resolve } from 'node:path';
import { installProject } from '../support/installed-project.ts';
import { freePorts } from '../systems/live/program-process.ts';
import type { Entry } from './history.ts';
import { Machine } from './machine.ts';
import { Visitor, type Requests } from './visitor.ts';

export interface Pm2Report {
  readonly requests: Requests;
  /** The history up to the end of the last round. */
  readonly entries: readonly Entry[];
}

/** Each command with the number of processes after it. */
const ROUND = [
  ['reload web', 4],
  ['scale web 6', 6],
  ['scale web 1', 1],
  ['reload web', 1],
  ['scale web 4', 4],
] as const;

/** Processes that start in a round. */
export const STARTS_PER_ROUND = 10;

export async function pm2Deploys(rounds: number): Promise<Pm2Report> {
  const program = await installPm2();
  const machine = new Machine();
  const { history } = machine;
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}`;
  const visitor = new Visitor(history);
  const pm2 = async (command: string): Promise<void> => {
    history.note(`pm2 ${command}`);
    const env = { ...PM2_OFFLINE, PM2_HOME: join(machine.home, 'pm2'), PORT: String(port) };
    const run = machine.start([program, ...command.split(' ')], env);
    if ((await run.ended()) !== 0) throw new Error(`pm2 ${command}:\n${history.tail}`);
  };
  let stopRequests: (() => Promise<Requests>) | undefined;
  try {
    await pm2('start ecosystem.config.cjs');
    await visitor.seeOneSite([url], 4);
    stopRequests = visitor.keepRequesting(url);
    for (let round = 0; round < rounds; round++) {
      for (const [command, size] of ROUND) {
        await pm2(command);
        await visitor.seeOneSite([url], size);
      }
    }
    return { requests: await stopRequests(), entries: [...history.entries] };
  } finally {
    await stopRequests?.();
    await pm2('kill');
    await machine.close();
  }
}

/** Resolves with the path of the program. */
export async function installPm2(): Promise<string> {
  await installProject('test/recipes/pm2', PM2_FOLDER);
  return join(PM2_FOLDER, 'node_modules/pm2/bin/pm2');
}

const PM2_FOLDER = resolve('.cache/recipes/pm2');
/** Keeps pm2 from asking its makers for a newer version. */
export const PM2_OFFLINE = { PM2_DISCRETE_MODE: 'true', PM2_DISABLE_VERSION_CHECK: 'true' };
