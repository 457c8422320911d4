/** Facts about another process, from `/proc` of Linux. */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

export function cpuMsOf(pid: number): number {
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]!.split(' ');
  const [userTicks, systemTicks] = fields.slice(11, 13).map(Number);
  return (userTicks! + systemTicks!) * TICK_MS;
}

/** Established TCP connections over IPv4. */
export function connectionsOf(pid: number): number {
  const files = new Set(readdirSync(`/proc/${pid}/fd`).map((fd) => targetOf(pid, fd)));
  return readFileSync(`/proc/${pid}/net/tcp`, 'utf8')
    .split('\n')
    .map((line) => line.trim().split(/ +/))
    .filter((fields) => fields[3] === ESTABLISHED && files.has(`socket:[${fields[9]}]`)).length;
}

/** Undefined if the process has closed the descriptor meanwhile. */
function targetOf(pid: number, fd: string): string | undefined {
  try {
    return readlinkSync(`/proc/${pid}/fd/${fd}`);
  } catch {
    return undefined;
  }
}

const TICK_MS = 10;
const ESTABLISHED = '01';
