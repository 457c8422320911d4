/**
 * Checks the guarantees of rings, with the code that `cluster.ring` uses. Only live members with
 * the ring's tags own keys, and only sound ones if there are any. Nodes with the same such members
 * agree. A key moves only to a new member, or to the next in its turn if its owner is gone. After
 * some time without faults, all nodes name the same running owners. A member whose weight has
 * changed counts as a new one.
 */
import { ringOwners, weightIn } from '../../../../features/ring/owners.ts';
import { isLive, publicMember, type Member } from '../../../../membership/api/member.ts';
import type { Tags } from '../../../../membership/members/member-info.ts';
import type { Checker, Observed, ObservedNode, Report } from '../../../../sim/checkers/checker.ts';
import type { RingSpec } from '../command-arguments.ts';
import type { HearsaySimulation, HearsaySimulationHost } from '../hearsay-simulation.ts';
import type { AuditedEvent } from './call-commands.ts';
import { CALM_MS } from './call-log.ts';

interface AuditedRing extends RingSpec {
  /** Nodes that have opened the ring. They open it again after a restart. */
  readonly views: Map<HearsaySimulationHost, RingView | undefined>;
  /** The first turns that a node computed from each set of members. */
  readonly turnsByMembers: Map<string, string>;
  agreedAtMs: number;
}

/** A ring at one node. */
interface RingView {
  /** The members that may own keys, each as `name` or `name*weight`. */
  readonly members: readonly string[];
  /** For each key its owner, then the members that would take it over. */
  readonly turns: readonly (readonly string[])[];
}

export class RingAudit implements Checker {
  readonly name = 'ring';
  readonly #rings = new Map<string, AuditedRing>();

  handleEvent(host: HearsaySimulationHost, event: AuditedEvent, atMs: number): void {
    if (event.type !== 'ring-opened') return;
    const { name, where, weightTag } = event;
    const id = JSON.stringify([name, where, weightTag]);
    const ring = this.#rings.get(id) ?? {
      name,
      where,
      weightTag,
      views: new Map(),
      turnsByMembers: new Map(),
      agreedAtMs: atMs,
    };
    ring.views.set(host, ring.views.get(host));
    this.#rings.set(id, ring);
  }

  observe(run: Observed, report: Report): void {
    for (const ring of this.#rings.values()) {
      for (const host of ring.views.keys()) {
        if (host.isUp) updateView(ring, host, (text) => report(host.name, `${ring.name}: ${text}`));
      }
      const dissenter = dissenterOf(ring, run);
      if (dissenter === undefined) ring.agreedAtMs = run.elapsedMs;
      else if (run.elapsedMs - Math.max(run.quietSinceMs ?? Infinity, ring.agreedAtMs) >= CALM_MS) {
        report(dissenter.name, `${ring.name}: a key's owner is down, or nodes disagree on it`);
      }
    }
  }
}

/** Subscribes to a run. */
export function auditRings(simulation: HearsaySimulation): RingAudit {
  const audit = new RingAudit();
  simulation.on((host, event) => audit.handleEvent(host, event, simulation.elapsedMs));
  return audit;
}

/** Reads the ring of a node, and checks it if its members have changed. */
function updateView(
  ring: AuditedRing,
  host: HearsaySimulationHost,
  violate: (text: string) => void,
): void {
  const live = [...host.protocol.allMembers()].filter(isLive).map((member) => publicMember(member));
  const weightOf = ({ tags }: Member): number => weightIn(tags, ring.weightTag) ?? 0;
  const nameOf = (member: Member): string =>
    ring.weightTag === undefined ? member.name : `${member.name}*${weightOf(member)}`;
  const namesOf = (list: readonly Member[]): string[] => list.map(nameOf);
  const weighty = live.filter((member) => weightOf(member) > 0);
  const members = namesOf(expectedMembers(weighty, ring.where)).sort();
  const hashing = ringOwners(ring.name, ring.where, live, weightOf);
  if (namesOf(hashing.members).join() !== members.join()) {
    return violate(`its members are ${namesOf(hashing.members).join()}, not ${members.join()}`);
  }
  const before = ring.views.get(host);
  if (before?.members.join() === members.join()) return;
  const turns = KEYS.map((key) => namesOf(hashing.ranked(key)));
  const view = { members, turns };
  ring.views.set(host, view);
  for (const [i, key] of KEYS.entries()) {
    const owner = hashing.first(key);
    if ((owner && nameOf(owner)) !== turns[i]![0]) violate("a key's owner is not ranked first");
    if (before === undefined || sharedTurn(view, before, i) === sharedTurn(before, view, i))
      continue;
    violate('a key moved between members that have not changed');
  }
  const known = ring.turnsByMembers.get(members.join()) ?? turns.join(' ');
  ring.turnsByMembers.set(members.join(), known);
  if (known !== turns.join(' ')) violate('the same members previously produced different owners');
}

/** The members of a ring as the manual defines them. */
function expectedMembers(live: readonly Member[], where: Tags): Member[] {
  const wanted = Object.entries(where);
  const tagged = live.filter(({ tags }) => wanted.every(([tag, value]) => tags[tag] === value));
  const hasSound = tagged.some(({ quality }) => quality === 'sound');
  return tagged.filter(({ quality }) => quality === 'sound' || !hasSound);
}

/** The turn of a key in one view, among the members that the other view has too. */
function sharedTurn({ turns }: RingView, { members }: RingView, key: number): string {
  return turns[key]!.filter((name) => members.includes(name)).join();
}

/** A node whose ring has a member that does not run, or differs from the first of its cluster. */
function dissenterOf({ views }: AuditedRing, { nodes }: Observed): ObservedNode | undefined {
  const running = nodes.filter(({ isUp }) => isUp);
  const names = new Set(running.map(({ member }) => member));
  const viewOf = new Map([...views].map(([{ name }, view]) => [name, view]));
  const openers = running.filter(({ name }) => viewOf.get(name) !== undefined);
  return openers.find((node) => {
    const { members } = viewOf.get(node.name)!;
    const first = openers.find(({ cluster }) => cluster === node.cluster)!;
    const isSame = members.join() === viewOf.get(first.name)!.members.join();
    return !isSame || members.some((name) => !names.has(name.split('*')[0]!));
  });
}

/** Keys whose owners are checked. Few are enough, because each has all members in its turn. */
const KEYS = ['a', 'b', 'lobby', 'tenant/17'];
