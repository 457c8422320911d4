// Output of the example program.
import { runPage } from './command-output.mjs';
import { terminal } from './table.mjs';

export function exploredLeader() {
  return terminal(runPage('docs/reference/testing.md', 'leader.mjs'));
}
