// Output of the example program, and the `io` that a program gets.
import { runPage } from './command-output.mjs';
import { declarations, parse } from './syntax.mjs';
import { table, terminal } from './table.mjs';

export function exploredLeader() {
  return terminal(runPage('docs/reference/testing.md', 'leader.mjs'));
}

export function io() {
  const source = parse('src/cluster/io.ts');
  const { body } = declarations(source).get('Io').body;
  const rows = body.map((member) => [`\`io.${member.key.name}\``, source.docOf(member)]);
  return table(['', 'what it does or is'], rows);
}
