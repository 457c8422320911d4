/** What this machine tells about the container in which the process runs. */
import { readFileSync } from 'node:fs';
import { parseSwitch } from '../../core/setting-text.ts';
import { exists } from '../disk/access.ts';
import { environmentOf, isTestEnvironment } from './application.ts';
import type { Variables } from './plan.ts';

/**
 * Docker and Podman leave a file. Other engines mount the host name into the container. Undefined
 * if `node --permission` hides these files.
 */
export function isContainer(): boolean | undefined {
  if (process.platform !== 'linux') return false;
  const [marks, mounts] = [['/.dockerenv', '/run/.containerenv'], '/proc/self/mountinfo'];
  if (marks.some(exists) || readIfThere(mounts).includes(' /etc/hostname ')) return true;
  return [...marks, mounts].map(exists).includes(undefined) ? undefined : false;
}

/**
 * False at a terminal, in a test runner and in CI, where a container has no replicas. Production
 * images often keep `CI` from their build or run with a terminal, so NODE_ENV overrides those two.
 */
export function isUnattended(variables: Variables): boolean {
  const environment = environmentOf(variables);
  if (environment === 'production') return true;
  const isCi = parseSwitch(variables['CI']?.trim() || '0') !== false;
  if (isCi || isTestEnvironment(environment)) return false;
  // Loaded here, because only an unconfigured container needs it.
  return ![0, 1, 2].some(process.getBuiltinModule('tty').isatty);
}

/** Reads the namespace of a pod from its first search domain, such as `shop.svc.cluster.local`. */
export function kubernetesNamespace(): string | undefined {
  return /^search\s+([^.\s]+)\.svc\./m.exec(readIfThere('/etc/resolv.conf'))?.[1];
}

function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
