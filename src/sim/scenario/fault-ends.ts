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
