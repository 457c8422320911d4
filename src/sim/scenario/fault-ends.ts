/** The fault that ends a lasting one, for `forMs`. */
import type { NetworkModel } from '../../core/network/network.ts';
import type { ScenarioFault } from './scenario.ts';

type End = (usual: Partial<NetworkModel>) => object;

const restart: End = () => ({ type: 'restart' });
const heal: End = () => ({ type: 'heal' });

/** An end without a `type` has that of its fault. */
const ENDS: Readonly<Partial<Record<ScenarioFault['type'], End>>> = {
  crash: restart,
  'power-off': restart,
  pause: () => ({ type: 'resume' }),
  starve: () => ({ type: 'feed' }),
  throttle: () => ({ quota: 1 }),
  partition: heal,
  'one-way-cut': heal,
  'pair-cut': heal,
  'udp-cut': heal,
  'tcp-port': () => ({ is: 'sound' }),
  descriptors: () => ({ are: 'enough' }),
  book: () => ({ is: 'roomy' }),
  loss: ({ loss = 0 }) => ({ loss }),
  duplication: ({ duplication = 0 }) => ({ fraction: duplication }),
  reordering: ({ reordering }) => reordering ?? { fraction: 0, byMs: 0 },
  bandwidth: ({ bandwidth }) => bandwidth ?? { bitsPerSecond: 0 },
  latency: ({ latency }) => ({ latency }),
  mtu: () => ({ bytes: 0 }),
  slow: () => ({ byMs: 0 }),
  drift: () => ({ rate: 1 }),
};

/** True if a fault of this type is in force until another one ends it. */
export function isLasting(type: unknown): boolean {
  return Object.hasOwn(ENDS, String(type));
}

export function isCut(type: unknown): boolean {
  return ENDS[type as ScenarioFault['type']] === heal;
}

/** A fault of the whole network ends by restoring the scenario's `network`. */
export function endOf(fault: ScenarioFault, forMs: number, network: NetworkModel): ScenarioFault {
  const { atMs, type } = fault;
  return {
    atMs: atMs + forMs,
    type,
    ...ENDS[type]!('node' in fault ? {} : network),
    ...('node' in fault && { node: fault.node }),
    ...('name' in fault && { name: fault.name }),
  } as ScenarioFault;
}

/**
 * Keeps an end from cancelling another fault on the same node, or on the whole network, that is
 * still in force. A setting returns to that fault's value, and a stopped node stays stopped.
 *
 * @param ends the fault that each end of `endOf` belongs to
 */
export function withoutEarlyEnds(
  faults: readonly ScenarioFault[],
  ends: ReadonlyMap<ScenarioFault, ScenarioFault>,
): ScenarioFault[] {
  const replaced = new Map<ScenarioFault, ScenarioFault[]>();
  const bySubject = Map.groupBy(ends, ([{ type, ...end }]) =>
    JSON.stringify([type, 'node' in end && end.node, 'name' in end && end.name]),
  );
  for (const pairs of bySubject.values()) {
    const waiting = pairs.toSorted(([, a], [, b]) => a.atMs - b.atMs).reverse();
    /** The latest one is on top. */
    const begun: typeof pairs = [];
    for (const [end] of pairs.toSorted(([a], [b]) => a.atMs - b.atMs)) {
      while ((waiting.at(-1)?.[1].atMs ?? Infinity) < end.atMs) begun.push(waiting.pop()!);
      while ((begun.at(-1)?.[0].atMs ?? Infinity) <= end.atMs) begun.pop();
      const lasting = begun.at(-1)?.[1];
      if (lasting)
        replaced.set(end, lasting.type === end.type ? [{ ...lasting, atMs: end.atMs }] : []);
    }
  }
  return faults.flatMap((fault) => replaced.get(fault) ?? fault);
}
