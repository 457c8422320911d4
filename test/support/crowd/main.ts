/** `npm run crowd`: plays a fleet toward a real agent with a dashboard, until it's interrupted. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { Crowd } from './crowd.ts';
import { FLEETS, type FleetName } from './fleets.ts';

const [name = '', size = '1000', ...flags] = process.argv.slice(2);
if (!Object.hasOwn(FLEETS, name) || !(Number(size) >= 5 && Number(size) <= 10_000)) {
  const names = Object.keys(FLEETS).join('|');
  process.stderr.write(`usage: npm run crowd -- ${names} [5…10000 [AGENT FLAGS]]\n`);
  process.exit(2);
}
const fleet = FLEETS[name as FleetName];
const crowd = await Crowd.start(Number(size), fleet);
const defaults = [
  ['--name', `ops-${process.pid}`],
  ['--bind', '127.0.0.1:0'],
  ['--http', '127.0.0.1:0'],
].filter(([flag]) => !flags.includes(flag!));
const args = ['agent', '--json', ...crowd.agentFlags, ...defaults.flat(), ...flags];
const agent = spawn(process.execPath, ['dist/cli/main.js', ...args], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
agent.on('exit', (code) => process.exit(code ?? 1));
process.on('exit', () => agent.kill());
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => agent.kill());
const [line] = (await once(createInterface(agent.stdout), 'line')) as [string];
const { http, socket } = JSON.parse(line) as { http: string; socket: string };
await fleet.play(crowd);
process.stdout.write(`${JSON.stringify({ http, socket, seed: crowd.seed }, undefined, 2)}\n`);
