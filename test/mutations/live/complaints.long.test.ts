/** This is a live test because some of the tests that it runs open sockets. */
import { beforeAll, test } from 'vitest';
import { root } from '../../support/ensure-built.ts';
import { COMPLAINTS } from '../complaints.ts';
import { CROWD_BUGS } from '../crowds.ts';
import { LOST_MACHINE_BUGS } from '../lost-machines.ts';
import { CENSUS_BUGS } from '../census.ts';
import { TestRunner } from '../test-runner.ts';

let runner: TestRunner;

beforeAll(async () => {
  runner = await TestRunner.open(root);
  return async () => runner.close();
});

test.for([...COMPLAINTS, ...CROWD_BUGS, ...LOST_MACHINE_BUGS, ...CENSUS_BUGS])(
  '$id is caught by its test',
  async (bug, { skip }) => {
    const skipReason = await runner.verify(bug);
    if (skipReason !== undefined) skip(skipReason);
  },
);
