/** Makes up the members that have come and gone, because simulating a day would take too long. */
import type { HearsayEnv } from '../../../cluster/protocol/features.ts';
import type { HearsayProtocol } from '../../../cluster/protocol/protocol.ts';
import {
  makeMemberInfo,
  NO_ACCUSERS,
  type MemberUpdate,
} from '../../../membership/members/member-info.ts';
import { addressOf } from '../../../sim/simulation.ts';

export interface History {
  readonly tombstones: number;
  /** How many of those crashed. The others left. */
  readonly crashed: number;
  /** State keys that each crashed member left behind. */
  readonly keys: number;
}

/** The most that the searches and benchmarks use: a day with a script every five seconds. */
export const BUSY_DAY: History = { tombstones: 16_000, crashed: 300, keys: 300 };

/** Lets a node remember a history. Members that join later copy it. */
export function remember(
  protocol: HearsayProtocol,
  env: HearsayEnv,
  { crashed, keys, tombstones }: History,
): void {
  const updates = departures(protocol, tombstones, crashed);
  protocol.receive(env, env.self, { type: 'gossip', updates });
  protocol.loadMembers(env, []); // Empties the gossip queue.
  for (const { info } of updates.slice(0, crashed)) {
    const entries = Array.from({ length: keys }, (_, i) => {
      return {
        type: 'state',
        owner: info.nodeId,
        key: `online/${i}`,
        version: i + 1,
        value: VALUE,
        ageMs: 0,
      } as const;
    });
    protocol.receive(env, env.self, { type: 'data-gossip', entries });
  }
}

/** Members like `model` that departed one second apart. The first ones crashed. */
export function departures(model: HearsayProtocol, count: number, crashed = 0): MemberUpdate[] {
  return Array.from({ length: count }, (_, i) => {
    const name = `departed-${i}`;
    const nodeId = (i + 1).toString(16).padStart(16, '0');
    const peer = model.book.peer(addressOf(FIRST_DEPARTED_NODE + i), nodeId);
    const bytes = model.info.bytes + name.length - model.info.name.length;
    const info = makeMemberInfo({ ...model.info, name, nodeId, peer, bytes, slot: -1 });
    return {
      info,
      status: i < crashed ? 'dead' : 'left',
      accusers: NO_ACCUSERS,
      ageMs: (count - i) * 1000,
    };
  });
}

/** Far above the nodes of any simulation, so that no address is shared. */
const FIRST_DEPARTED_NODE = 1_000_000;
const VALUE = { kind: 'bytes', bytes: Uint8Array.of(1) } as const;
