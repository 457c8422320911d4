import { durationText, numberText } from '../../shared/format.ts';
import { accusersText, withHelpers, type ProbeResultTexts } from './accusations.ts';
import type { EventTexts } from './shown-event.ts';

const RESULTS: ProbeResultTexts = {
  gone: (names) => `another instance answered ${names}`,
  refused: (names) => `it refused connections from ${names}`,
  silence: (names) => `no reply to ${names}`,
};
const reasons = (accusers: Parameters<typeof accusersText>[0]): string =>
  accusersText(accusers, RESULTS, '; ') || 'a member had listed it as dead';

export const english: EventTexts = {
  'member-joined': ({ address }) => `joined at ${address}`,
  'member-rejoined': ({ why, before }) =>
    why === 'restarted'
      ? 'restarted: a new instance'
      : `is back, the same instance: it was reported ${before.status}`,
  'member-suspected': ({ accuser, accusers, path }) =>
    `suspected by ${accuser}: ${reasons(withHelpers(accusers, path))}`,
  'member-refuted': ({ afterMs }) => `refuted the suspicion after ${durationText(afterMs)}`,
  'member-failed': ({ accusers, own, afterMs }) =>
    `declared dead by ${own ? 'this node' : 'another member'}, ${durationText(afterMs)} after ` +
    `the suspicion: ${reasons(accusers)}`,
  'member-left': () => 'left the cluster',
  'member-evicted': () => 'evicted by an operator',
  'member-updated': ({ changed }) =>
    `changed its ${changed.map((what) => CHANGED[what]).join(', ')}`,
  'member-unsound': () => 'is unsound: many members suspect it again and again',
  'member-sound': () => 'is sound again',
  'zone-lost': ({ zone }) => `reaches no member of the zone ${zone}`,
  'zone-returned': ({ zone }) => `reaches the zone ${zone} again`,
  accused: ({ status, accusers, health }) =>
    `reported ${status} by others (${reasons(accusers)}), and refuted it. Health score: ${health}`,
  'name-conflict': ({ name, yields }) =>
    `another live node has the name ${name}${yields ? '; this agent stops' : ''}: rename one`,
  isolated: () => 'knows no other live member',
  slept: ({ forMs }) => `was paused or offline for ${durationText(forMs)}, and joins again`,
  'streams-blocked': ({ blocked, direction }) =>
    `TCP connections ${direction === 'out' ? 'to' : 'from'} other members ` +
    (blocked ? 'are blocked: open the port for TCP, too' : 'work again'),
  'packets-blocked': ({ address, blocked }) =>
    blocked ? `uses TCP, because UDP to or from ${address} is blocked` : 'uses UDP again',
  'saving-blocked': ({ blocked, why }) =>
    blocked ? `cannot save its data: ${why}` : 'saves its data again',
  rejected: ({ source, reason, count }) =>
    `rejected input from ${source}: ${reason}, ${numberText(count)} times`,
  'stamp-refused': ({ source, own, aheadMs, count }) =>
    own
      ? `${source} rejected ${count} map writes: the clock here is ${durationText(aheadMs)} ahead`
      : `rejected ${count} map writes of ${source}: its clock is ${durationText(aheadMs)} ahead`,
  'value-refused': ({ key, length }) =>
    `has no room for the key ${key} (${numberText(length)} bytes)`,
  joined: ({ members }) => `joined the cluster: ${numberText(members)} live members`,
  closed: ({ reason }) => `has stopped: ${CLOSED[reason]}`,
  'state-changed': ({ key }) => `changed the key ${key} of its state`,
  'map-changed': ({ key }) => `changed the key ${key} of the map`,
  overflow: ({ dropped }) => `${numberText(dropped)} events were skipped: too many at once`,
};

const CHANGED = { address: 'address', streams: 'TCP reachability', tags: 'tags' };
const CLOSED = {
  left: 'it left the cluster',
  evicted: 'an operator evicted it',
  'name-taken': 'another live node has its name',
  failed: 'an error; see its log',
};
