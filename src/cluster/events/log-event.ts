import { secondsText } from '../../core/quantity-text.ts';
import { INLINE_BYTES_MAX } from '../../features/state/entries/value.ts';
import { zoneOf } from '../../membership/members/member-info.ts';
import type { Accusation } from '../../membership/members/accusation.ts';
import type { ProbePath, Undelivered } from '../../membership/contract/events.ts';
import { EVENT_LEVELS } from './event-types.ts';
import type { ClusterEvent, ClusterEventOf, Closed } from './events.ts';
import { describeError, type LogMethod } from '../../core/logger.ts';
import type { Logger } from './logger.ts';
import type { Member } from '../../membership/api/member.ts';
import { rejectionText } from '../joining/rejection-text.ts';
import { TROUBLES } from '../trouble-causes.ts';

/** The node that writes the log. */
export interface LocalNode {
  readonly name: string;
  /** True with the option `zones`. Without it, `zone` is an ordinary tag. */
  readonly hasZones: () => boolean;
}

export function logEvent(
  logger: Logger,
  event: ClusterEvent,
  local?: LocalNode,
  level = levelOf(event, local),
): void {
  const text = eventText(event, local);
  if (logger.logEvent === undefined) logger[level](text);
  else logger.logEvent(level, text, event);
}

function levelOf(event: ClusterEvent, local?: LocalNode): LogMethod {
  if (hasMoved(event, local) || ('blocked' in event && !event.blocked)) return 'info';
  if (event.type !== 'closed' || event.reason !== 'left') return EVENT_LEVELS[event.type];
  return event.undelivered === undefined ? 'info' : 'warn';
}

function hasMoved(event: ClusterEvent, local?: LocalNode): boolean {
  if (event.type !== 'member-updated') return false;
  return zoneOf(event.member) !== zoneOf(event.before) && local?.hasZones() === true;
}

function memberEventText(
  event: Extract<ClusterEvent, { member: Member }>,
  local?: LocalNode,
): string {
  const subject = event.member.name === local?.name ? 'this node' : memberText(event.member);
  switch (event.type) {
    case 'member-joined':
      return `${memberText(event.member)} joined at ${event.member.address}`;
    case 'member-rejoined':
      return event.before.status === 'dead'
        ? `${memberText(event.member)} is alive again: it ${event.why} at ${event.member.address}`
        : `${memberText(event.member)} ${event.why} at ${event.member.address}`;
    case 'member-suspected': {
      if (event.outage !== undefined)
        return `${memberText(event.member)} is suspected: ${outageText(event.outage)}`;
      const path = event.path === undefined ? '' : `; ${probeText(event.path)}`;
      const reasons = accusersText(event.accusers);
      return `${event.accuser} suspects ${memberText(event.member)}: ${reasons}${path}`;
    }
    case 'member-refuted': {
      const after = secondsText(event.afterMs);
      const how = event.withdrawn ? 'is no longer suspected' : 'refuted the suspicion';
      return `${memberText(event.member)} ${how} after ${after}`;
    }
    case 'member-failed':
      return `${memberText(event.member)} failed: ${failureText(event)}`;
    case 'member-left':
      return `${memberText(event.member)} left`;
    case 'member-evicted':
      return `${memberText(event.member)} was evicted`;
    case 'member-updated': {
      const zone = hasMoved(event, local)
        ? `; its zone is now ${zoneOf(event.member) || 'none'}`
        : '';
      return `${memberText(event.member)} changed: ${event.changed.join(', ')}${zone}`;
    }
    case 'member-unsound':
      return event.member.trouble === undefined
        ? `${subject} is unsound: check its network and CPU`
        : `${subject} is unsound: ${TROUBLES[event.member.trouble]}`;
    case 'member-sound':
      return `${subject} is sound again`;
  }
}

export function eventText(event: ClusterEvent, local?: LocalNode): string {
  if ('member' in event) return memberEventText(event, local);
  switch (event.type) {
    case 'zone-lost':
      return `zone ${event.zone} is lost: none of its members are responding`;
    case 'zone-returned':
      return `zone ${event.zone} has a live member again`;
    case 'accused': {
      const claim = event.status === 'dead' ? 'declared this node dead' : 'suspected this node';
      const reasons = event.accusers.length > 0 ? ` (${accusersText(event.accusers)})` : '';
      return `other members ${claim}${reasons}; it refuted the claim; health score ${event.health}`;
    }
    case 'name-conflict': {
      const result = event.yields ? 'this node is stopping; ' : '';
      return `another live node has the name ${event.name}: ${result}rename one of them`;
    }
    case 'isolated':
      return 'this node knows of no other live members';
    case 'slept': {
      const minutes = Math.round(event.forMs / 60_000);
      return (
        `this node was offline or paused for at least ${minutes} min, ` +
        'so it cleared its member list and is rejoining'
      );
    }
    case 'streams-blocked': {
      const direction = event.direction === 'out' ? 'to' : 'from';
      const result = event.blocked
        ? 'are blocked: open the port for TCP as well'
        : 'are working again';
      return `TCP connections ${direction} other members ${result}`;
    }
    case 'packets-blocked':
      return event.blocked
        ? `UDP to or from ${event.address} is blocked: falling back to TCP for affected members; ` +
            'open the port for UDP as well'
        : 'UDP is working again';
    case 'saving-blocked':
      return event.blocked ? `cannot save data: ${event.why}` : 'data is being saved again';
    case 'rejected':
      return rejectedText(event);
    case 'state-changed':
      return `member ${event.name} changed state key ${event.key}`;
    case 'map-changed':
      return `map key ${event.key} changed`;
    case 'stamp-refused':
      return clockText(event);
    case 'value-refused': {
      const owner = event.name === undefined ? 'map' : `${event.name}'s state`;
      const isLarge = event.length > INLINE_BYTES_MAX;
      const limits = isLarge ? 'valuesBytesMax' : 'dataBytesMax, stateEntriesMax or mapEntriesMax';
      return (
        `out of space for ${isLarge ? 'large ' : ''}values: cannot store ${owner} key ` +
        `${event.key} (${event.length} bytes): raise tuning.${limits} or delete values`
      );
    }
    case 'joined':
      return `joined the cluster, live members: ${event.members}`;
    case 'closed':
      return closedText(event);
  }
}

function memberText({ name, nodeId }: Member): string {
  return `member ${name} (instance ${nodeId.slice(0, INSTANCE_DIGITS)})`;
}

/** Why a member was declared dead. */
export function failureText({
  accusers,
  lost,
  outage,
}: {
  readonly accusers: readonly Accusation[];
  readonly lost?: boolean;
  readonly outage?: number;
}): string {
  const text = outage === undefined ? accusersText(accusers) : outageText(outage);
  return lost === true ? `${text}; its machine was silent for tuning.lostAfterMs` : text;
}

export function outageText(count: number): string {
  return `no survivor can reach it, in an outage of ${count} member${count === 1 ? '' : 's'}`;
}

/** Example: `no reply to a, b; refused a connection from c`. */
export function accusersText(accusers: readonly Accusation[]): string {
  const parts = Object.entries(ACCUSATIONS).flatMap(([met, text]) => {
    const names = accusers.filter((accuser) => accuser.met === met).map(({ by }) => by);
    return names.length === 0 ? [] : [`${text} ${names.join(', ')}`];
  });
  return parts.join('; ') || 'a member had listed it as dead';
}

export function probeText({ tookMs, stream, helpers }: ProbePath): string {
  const indirect = helpers.map(({ name, met }) => `${name} ${RESULTS[met ?? 'unanswered']}`);
  const parts = [`TCP ${RESULTS[stream]}`, ...indirect];
  return `probe failed after ${Math.round(tookMs)} ms: ${parts.join(', ')}`;
}

function rejectedText({ count, detail, reason, source }: ClusterEventOf<'rejected'>): string {
  const text = rejectionText(reason, detail);
  return `rejected input from ${source}: ${text} (${reason}, ${timesText(count)})`;
}

export function timesText(count: number): string {
  return count === 1 ? 'once' : `${count} times`;
}

function clockText(event: Extract<ClusterEvent, { type: 'stamp-refused' }>): string {
  const { own, source, count, key, aheadMs } = event;
  const ahead = `is ${secondsText(aheadMs)} ahead: correct it`;
  return own
    ? `${source} rejected ${count} map writes from this node (last key: ${key}): this node's ` +
        `clock ${ahead}`
    : `rejected ${count} map writes from ${source} (last key: ${key}): the writer's clock ${ahead}`;
}

function closedText({ reason, error, undelivered }: Closed): string {
  const reasons = {
    left: 'it left the cluster',
    evicted: 'an operator evicted it',
    'name-taken': 'another live node has its name',
    failed: describeError(error),
  };
  const rest = undelivered && `, but ${undeliveredText(undelivered)}`;
  return `this node has stopped: ${reasons[reason]}${rest ?? ''}`;
}

/** Example: `no remaining member is known to have 3 events, state key a, map keys b, c`. */
export function undeliveredText({ events, map, state, tags }: Undelivered): string {
  const keys = (what: string, all: readonly string[]): string[] => {
    if (all.length === 0) return [];
    const more = all.length > KEYS_LISTED ? ` and ${all.length - KEYS_LISTED} more` : '';
    const listed = all.slice(0, KEYS_LISTED).join(', ');
    return [`${what} ${all.length === 1 ? 'key' : 'keys'} ${listed}${more}`];
  };
  const parts = [
    ...(events > 0 ? [`${events} ${events === 1 ? 'event' : 'events'}`] : []),
    ...(tags ? ['its tags'] : []),
    ...keys('state', state),
    ...keys('map', map),
  ];
  return `no remaining member is known to have ${parts.join(', ')}`;
}

const KEYS_LISTED = 5;
const ACCUSATIONS: Readonly<Record<Accusation['met'], string>> = {
  silence: 'no reply to',
  refused: 'refused a connection from',
  gone: 'another instance answered',
};
const RESULTS: Readonly<Record<ProbePath['stream'] | 'unanswered', string>> = {
  silence: 'got no reply',
  refused: 'was refused',
  gone: 'reached another instance',
  open: 'had no reply yet',
  untried: 'was not tried',
  unanswered: 'did not answer',
};
/** Eight of the 16 digits distinguish the instances of one member. */
const INSTANCE_DIGITS = 8;
