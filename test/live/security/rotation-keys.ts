/** Keys for tests of a rotation. */
import type { Cluster } from '../../../src/entries/hearsay.ts';
import { liveClusterOf } from '../../../src/live/live-cluster.ts';

export const fixedKey = (byte: number): string => Buffer.alloc(32, byte).toString('base64');
export const [OLD, NEW] = [fixedKey(1), fixedKey(2)];
export const keysOf = (node: Cluster): string[] => liveClusterOf('test', node).keys.secrets();
