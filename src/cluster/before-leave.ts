/** Lets adapters send what they have buffered when `leave()` is called. */
const callbacksByCluster = new WeakMap<object, Set<() => void>>();

/** Returns the callbacks that run while the node can still send. The caller may change them. */
export function beforeLeave(cluster: object): Set<() => void> {
  if (!callbacksByCluster.has(cluster)) callbacksByCluster.set(cluster, new Set());
  return callbacksByCluster.get(cluster)!;
}
