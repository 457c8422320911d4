/** What the files of this machine tell about the container in which the process runs. */
import { readFileSync } from 'node:fs';
import { exists } from '../disk/access.ts';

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
