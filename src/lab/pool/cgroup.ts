/** Linux resource limits. Node.js ignores those of parent cgroups, and version 20 CPU quotas. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';

/** In bytes. Infinity if there is no limit. */
export function cgroupMemory(read = readOrEmpty): number {
  return lowestLimit('memory', read, (file) =>
    Number(file('memory.max') || file('memory.limit_in_bytes')),
  );
}

export function usableCores(read = readOrEmpty, visible = availableParallelism()): number {
  const quota = lowestLimit('cpu', read, (file) => {
    const text = file('cpu.max') || `${file('cpu.cfs_quota_us')} ${file('cpu.cfs_period_us')}`;
    const [time, period] = text.split(' ');
    return Number(time) / Number(period);
  });
  return Math.max(1, Math.min(visible, Math.floor(quota)));
}

/** Checks the cgroup of this process and all its ancestors, in cgroup v1 or v2. */
function lowestLimit(
  controller: string,
  read: typeof readOrEmpty,
  limitOf: (file: (name: string) => string) => number,
): number {
  const groups = read('/proc/self/cgroup');
  const v1 = new RegExp(`^\\d+:[^:]*\\b${controller}\\b[^:]*:(.*)`, 'm').exec(groups)?.[1];
  const path = v1 ?? /^0::(.*)/m.exec(groups)?.[1];
  if (path === undefined) return Infinity;
  const mount = v1 ? `/sys/fs/cgroup/${controller}` : '/sys/fs/cgroup';
  const parts = [mount, ...path.split('/').filter(Boolean)];
  const limits = parts.map((_, depth) =>
    limitOf((name) => read([...parts.slice(0, depth + 1), name].join('/'))),
  );
  // "max", -1 and a missing file all mean unlimited.
  return Math.min(...limits.filter((limit) => limit > 0));
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
