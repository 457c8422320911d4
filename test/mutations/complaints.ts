/** Problems reported in other gossip systems. They are JSON because the manual lists them too. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../support/ensure-built.ts';
import type { Mutation } from './mutate.ts';

/** A planted bug that undoes hearsay's answer to a problem. It has a test, not a recording. */
export interface Complaint extends Mutation {
  /** The test that must catch the bug. It must import the source, not `dist/`. */
  readonly test: { readonly file: string; readonly title: string };
}

export const COMPLAINTS: readonly Complaint[] = JSON.parse(
  readFileSync(join(root, 'test', 'mutations', 'complaints.json'), 'utf8'),
);
