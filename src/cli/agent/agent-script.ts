/** The entry of `dist/bundle/agent-script.cjs`, which is `hearsay agent` in one file. */
import { registerAgent } from '../commands/agent.ts';
import { cleanVariables } from '../environment.ts';
import { runCommand, runProgram } from '../run-program.ts';
import { runAgent } from './run-agent.ts';

/** @param onStarted runs once the agent has joined */
export function main(onStarted: () => void): Promise<void> {
  cleanVariables(process.env);
  return runProgram({
    wanted: 'agent',
    run(program) {
      registerAgent(program, (command, flags) => runAgent(command, flags, onStarted));
      return runCommand(program);
    },
  });
}
