/** What `lostAfterMs` gains and risks with real agents: lasting faults, and brief ones. */
import { median, sorted } from '../../src/lab/basics/statistics.ts';
import { canCreateNamespaces } from '../../test/kernel/namespace.ts';
import { rangeText, rounded, usableSystems } from '../load/rounds.ts';
import type { SystemName } from '../load/systems/client.ts';
import { fullTitleOf } from '../load/systems/systems.ts';
import { seconds, type BenchOptions, type Measurement } from '../support/measurement.ts';
import { agentFleetOf, type AgentFleet } from './agent-fleets.ts';
import { waitForAll } from './phases.ts';
import { LONE_MEMBER } from './views.ts';

/** Something that happens to the lone member. */
interface Fault {
  readonly title: string;
  /** Length of its brief form, which the member should survive. */
  readonly briefMs: number;
  readonly needsNode?: boolean;
  set(fleet: AgentFleet, isOn: boolean): unknown;
}

const FAULTS: readonly Fault[] = [
  { title: 'link down', briefMs: 1500, set: (fleet, isOn) => fleet.setLinkDown(isOn) },
  { title: 'dropped packets', briefMs: 1500, set: (fleet, isOn) => fleet.setDropping(isOn) },
  {
    title: 'SIGSTOP',
    briefMs: 4000,
    set: ({ loneProcess: { child } }, isOn) => child.kill(isOn ? 'SIGSTOP' : 'SIGCONT'),
  },
  {
    title: 'blocked event loop',
    briefMs: 4000,
    needsNode: true,
    set: ({ loneProcess: { child } }, isOn) =>
      isOn ? child.kill('SIGUSR2') : child.stdin.write('\n'),
  },
];

const NODE_FLAGS = ['--import', new URL('blocking-peer.js', import.meta.url).href];
/** Lets the gossip about the joins end. */
const WARM_UP_MS = 4000;
/** A fault begins at a random point of this period, in both hearsay and Serf. */
const PROBE_INTERVAL_MS = 1000;
/** Longer than a suspicion takes to time out in a small cluster. */
const AFTERMATH_MS = 6000;
/** Far above what a start or a detection takes. */
const LIMIT_MS = 60_000;

/** Each trial has a new cluster, because members remember suspicions. */
export async function* lostMachinesReal(options: BenchOptions): AsyncIterable<Measurement> {
  if (!canCreateNamespaces()) throw new Error('this group needs Linux and root');
  const { quick, members: [size = 5] = [], rounds = quick ? 1 : 3 } = options;
  const usable = yield* usableSystems(options, ['hearsay', 'hearsay-lost', 'serf']);
  const on = `${size} daemons, ${rounds} round${rounds === 1 ? '' : 's'}`;
  for (const fault of FAULTS) {
    const systems = usable.filter((system) => system !== 'serf' || fault.needsNode !== true);
    const [times, survivals] = [systems.map((): number[] => []), systems.map(() => 0)];
    for (let round = 0; round < rounds; round++) {
      const lasting = await sideBySide(systems, size, (fleet) => timeUntilAllKnow(fleet, fault));
      const brief = await sideBySide(systems, size, (fleet) => survives(fleet, fault));
      for (const i of systems.keys()) {
        times[i]!.push(lasting[i]! / 1000);
        survivals[i]! += Number(brief[i]);
      }
    }
    const cells = (cellOf: (index: number) => string): string =>
      systems.map((system, i) => `${fullTitleOf(system)}: ${cellOf(i)}`).join('; ');
    yield {
      what: `${fault.title}: until all know, s`,
      on: `${on}: ${times.map(rangeText).join('; ')}`,
      measured: cells((i) => rounded(median(sorted(times[i]!)))),
      target: '–',
    };
    yield {
      what: `${fault.title} for ${seconds(fault.briefMs, 1)}: trials survived`,
      on,
      measured: cells((i) => `${survivals[i]} of ${rounds}`),
      target: '–',
    };
  }
}

/** Runs a trial in a fleet of each system concurrently. Such small fleets are almost idle. */
async function sideBySide<T>(
  systems: readonly SystemName[],
  size: number,
  trial: (fleet: AgentFleet) => Promise<T>,
): Promise<T[]> {
  const fleets = systems.map((system) => agentFleetOf(system, size, NODE_FLAGS));
  try {
    for (const fleet of fleets) {
      await fleet.open();
      await fleet.start();
      await untilListsAre(fleet, membersOf(fleet), fleet.nowMs);
    }
    return await Promise.all(
      fleets.map(async (fleet) => {
        await fleet.sleep(WARM_UP_MS + Math.random() * PROBE_INTERVAL_MS);
        const result = await trial(fleet);
        fleet.costs(); // Throws if an agent has exited, which would look like a fast detection.
        return result;
      }),
    );
  } finally {
    await Promise.all(fleets.map((fleet) => fleet.close()));
  }
}

async function timeUntilAllKnow(fleet: AgentFleet, fault: Fault): Promise<number> {
  const { nowMs } = fleet;
  await fault.set(fleet, true);
  const others = membersOf(fleet).filter((member) => member !== LONE_MEMBER);
  return untilListsAre(fleet, others, nowMs);
}

/** True if no member reports a failure, even briefly. */
async function survives(fleet: AgentFleet, fault: Fault): Promise<boolean> {
  // Both commands take about equally long to take effect.
  await Promise.all([fleet.sleep(fault.briefMs), fault.set(fleet, true)]);
  await fault.set(fleet, false);
  await fleet.sleep(AFTERMATH_MS);
  return fleet.views.falseFailures === 0;
}

/** Resolves with the time since `fromMs` when these members list exactly each other. */
async function untilListsAre(fleet: AgentFleet, live: number[], fromMs: number): Promise<number> {
  const { views } = fleet;
  views.expect([live], 0);
  const { ms, unfinished } = await waitForAll(fleet, () => views.wrongLists, fromMs, LIMIT_MS);
  if (unfinished > 0) throw new Error(`${unfinished} lists are wrong after ${seconds(ms)}`);
  return ms;
}

function membersOf({ size }: AgentFleet): number[] {
  return Array.from({ length: size }, (_, member) => member);
}
