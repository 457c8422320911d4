import type { Status } from '../../../core/index.ts';
import type { ObservedMember } from '../../observe/observed-member.ts';
import { placeText } from '../../observe/tcp-exchange.ts';
import type { ClusterView, ListedNode } from './cluster-view.ts';

/**
 * Makes one member list from the lists of several nodes.
 *
 * The status is the worst one that at least half of the masters report, because masters decide in
 * Redis, too. Roles and slots come from the nodes that know the newest epoch.
 */
export function mergeViews(given: readonly ClusterView[]): ObservedMember[] {
  const views = given
    .map((view) => ({ ...view, epoch: newestEpoch(view), isVoter: ownsSlots(view) }))
    .sort((a, b) => (a.from < b.from ? -1 : 1));
  const ids = new Set(views.flatMap((view) => [...view.nodes.keys()]));
  return [...ids].map((id) => {
    const lists = views
      .filter((view) => view.nodes.has(id))
      .map((view) => ({ ...view, node: view.nodes.get(id)! }));
    const isOwn = (view: ClusterView): number => (view.from === id ? 1 : 0);
    const best = lists.toSorted((a, b) => b.epoch - a.epoch || isOwn(b) - isOwn(a));
    const place = best.find(({ node }) => node.place !== undefined)?.node.place;
    const voters = lists.filter((view) => view.isVoter);
    return {
      name: id,
      address: place === undefined ? '' : placeText(place),
      status: agreedStatus((voters.length > 0 ? voters : lists).map(({ node }) => node.status)),
      tags: tagsOf(best[0]!.node),
      views: Object.fromEntries(lists.map(({ from, node }) => [from, node.status])),
    };
  });
}

function newestEpoch({ nodes }: ClusterView): number {
  return Math.max(...[...nodes.values()].map((node) => node.epoch));
}

/** True if the sender of this view is a master with slots. */
function ownsSlots({ from, nodes }: ClusterView): boolean {
  const sender = nodes.get(from);
  return sender?.isMaster === true && sender.slots.length > 0;
}

const WORST_FIRST: readonly Status[] = ['dead', 'suspect', 'alive'];

/** Returns the worst status that, together with still worse ones, at least half of them are. */
function agreedStatus(statuses: readonly Status[]): Status {
  const half = statuses.length / 2;
  const isAgreed = (worst: number): boolean =>
    statuses.filter((status) => WORST_FIRST.indexOf(status) <= worst).length >= half;
  return WORST_FIRST.find((_, i) => isAgreed(i))!;
}

function tagsOf({ isMaster, master, slots, epoch, hostName }: ListedNode): Record<string, string> {
  const moving = slots.filter((slot) => slot.startsWith('['));
  const owned = slots.filter((slot) => !slot.startsWith('['));
  const tags = {
    role: isMaster ? 'master' : 'replica',
    master: master === '-' ? '' : master,
    slots: owned.join(','),
    moving: moving.map((slot) => slot.replace(/\[(\d+)(?:-(<)|(->))-(.*)\]/, '$1$2$3$4')).join(','),
    epoch: String(epoch),
    host: hostName,
  };
  return Object.fromEntries(Object.entries(tags).filter(([, value]) => value !== ''));
}
