// Known problems of other systems and hearsay's answers, from test/mutations/complaints.json.
import { read } from './files.mjs';
import { table } from './table.mjs';

export function complaintTable() {
  const complaints = JSON.parse(read('test/mutations/complaints.json'));
  const rows = complaints.map(({ complaint, answer }) => [complaint, answer]);
  return table(['reported problem', 'hearsay'], rows);
}
