import type { NodeHandle } from '../../../membership/api/node-handle.ts';
import type { Host } from '../calls/hosts.ts';

export function hostOf(node: NodeHandle): Host {
  const { platform } = node;
  return {
    now: () => platform.now(),
    after: (delayMs, callback) => platform.after(delayMs, callback),
    warn: (text) => node.warnOfUse(text),
  };
}
