import { expect, test } from 'vitest';
import { cgroupMemory, usableCores } from './cgroup.ts';

function limits(groups: string, files: Record<string, string>): number[] {
  const read = (path: string): string =>
    path === '/proc/self/cgroup' ? groups : (files[path.replace('/sys/fs/cgroup/', '')] ?? '');
  return [cgroupMemory(read), usableCores(read, 16)];
}

test('the lowest limit of any ancestor applies', () => {
  const files = {
    'job/memory.max': '500\n',
    'job/cpu.max': '250000 100000\n',
    'job/step/memory.max': '900\n',
    'job/step/task/memory.max': 'max\n',
    'job/step/task/cpu.max': 'max 100000\n',
  };
  expect(limits('0::/job/step/task\n', files)).toEqual([500, 2]);
});

test('a cgroup v1 container finds its limits at the mount point', () => {
  const groups = '5:cpuset:/\n4:memory:/docker/a\n3:cpu,cpuacct:/docker/a\n0::/\n';
  const files = {
    'memory/memory.limit_in_bytes': '500\n',
    'cpu/cpu.cfs_quota_us': '50000\n',
    'cpu/cpu.cfs_period_us': '100000\n',
  };
  expect(limits(groups, files)).toEqual([500, 1]);
  expect(limits(groups, { ...files, 'cpu/cpu.cfs_quota_us': '-1\n' })).toEqual([500, 16]);
});

test('nothing is limited without cgroups', () => {
  expect(limits('', {})).toEqual([Infinity, 16]);
});
