/** Runs real programs, such as Serf and Redis. They end with the test that starts them. */
import { once } from 'node:events';
import { onTestFinished } from 'vitest';
import { startProcess, type RealProgram } from './program-process.ts';

export { freePorts, until, untilPrinted, type RealProgram } from './program-process.ts';

export function startProgram(command: string, args: readonly string[]): RealProgram {
  const program = startProcess(command, args);
  onTestFinished(async () => program.kill());
  return program;
}

/** Runs a command to its end and returns what it printed. */
export async function runProgram(command: string, args: readonly string[]): Promise<string> {
  const program = startProgram(command, args);
  await once(program.child, 'close');
  return program.output();
}
