import { expect, test } from 'vitest';
import type { Member } from '../../membership/contract/events.ts';
import { Candidate } from './candidate.ts';

const row = (version: number) => {
  return { address: '10.0.0.2:7946', isEarlier: true, expiryMs: 30_000, version: `${version}` };
};
const member = (status: Member['status']) => ({ name: 'b', status, tags: {} }) as Member;

/** Returns what is known after each read of a row with these versions. */
function read(process: Candidate, versions: readonly (number | undefined)[]): string[] {
  return versions.map((version) => {
    process.handleRead(version === undefined ? undefined : row(version));
    return process.missing === undefined ? 'unknown' : (process.missing.sign ?? 'presumed');
  });
}

function behind(port: Candidate['port']): Candidate {
  const process = new Candidate(row(1));
  if (port !== 'unchecked') process.handlePort(port);
  return process;
}

test('a row that stands still is presumed to be renewed for two reads', () => {
  expect(read(behind('silent'), [1, 1, 1])).toEqual(['presumed', 'presumed', 'unknown']);
});

test('a renewed row shows a process behind a closed port, until the renewals stop', () => {
  expect(read(behind('silent'), [1, 2, 2, 2, 2]).join()).toBe(
    'presumed,renews,renews,renews,unknown',
  );
});

test('an expired row proves no end', () => {
  expect(read(behind('open'), [1, undefined])).toEqual(['accepts', 'accepts']);
});

test.for([
  ['dead', [3, 3, 3], 'presumed,presumed,unknown'],
  ['dead', [3, 4, 5], 'presumed,renews,renews'],
  ['left', [3, 4, 5], 'unknown,unknown,unknown'],
] as const)('only later renewals count for a member that is %s: %o', ([status, rows, wanted]) => {
  const process = behind('unchecked');
  process.setMember(member('alive'));
  expect(read(process, [1, 2])).toEqual(['unknown', 'unknown']);
  process.setMember(member(status), true);
  expect(read(process, rows).join()).toBe(wanted);
});

test('a process stays earlier once a read has shown that', () => {
  const process = behind('open');
  const seen = [false, true, false].map((isEarlier) => {
    process.handleRead({ ...row(1), isEarlier });
    return process.missing?.isEarlier;
  });
  expect(seen).toEqual([false, true, true]);
});

test('a closed port at its old address says nothing about a process that has moved', () => {
  const process = behind('silent');
  expect(read(process, [1, 1, 1]).at(-1)).toBe('unknown');
  process.handleRead({ ...row(1), address: '10.0.0.3:7946' });
  expect(process.missing).toMatchObject({ address: '10.0.0.3:7946' });
});
