import { durationText, numberText, timeText } from '../../shared/format.ts';
import { accusersText, withHelpers, type ProbeResultTexts } from './accusations.ts';
import type { EventTexts } from './shown-event.ts';

const RESULTS: ProbeResultTexts = {
  gone: (names) => `another instance answered ${names}`,
  refused: (names) => `it refused connections from ${names}`,
  silence: (names) => `no reply to ${names}`,
};
const reasons = (accusers: Parameters<typeof accusersText>[0]): string =>
  accusersText(accusers, RESULTS, '; ') || 'a member had marked it dead';
const inOutage = (count: number): string =>
  `no survivor can reach it, in an outage of ${count} member${count === 1 ? '' : 's'}`;

export const english: EventTexts = {
  'member-joined': ({ address, runningSince }) =>
    runningSince === undefined
      ? `joined at ${address}`
      : `first seen at ${address}, running since ${timeText(runningSince)}`,
  'member-rejoined': ({ why, before }) =>
    why === 'restarted'
      ? 'restarted as a new instance'
      : `is back without restarting, after being reported as ${before.status}`,
  'member-suspected': ({ accuser, accusers, outage, path }) =>
    outage === undefined
      ? `suspected by ${accuser}: ${reasons(withHelpers(accusers, path))}`
      : `suspected: ${inOutage(outage)}`,
  'member-refuted': ({ afterMs, withdrawn }) =>
    `${withdrawn ? 'no longer suspected' : 'refuted the suspicion'} after ${durationText(afterMs)}`,
  'member-failed': ({ accusers, own, afterMs, outage }) =>
    `declared dead by ${own ? 'this node' : 'another member'}, ${durationText(afterMs)} after ` +
    `the suspicion: ${outage === undefined ? reasons(accusers) : inOutage(outage)}`,
  'member-left': () => 'left the cluster',
  'member-evicted': () => 'evicted by an operator',
  'member-updated': ({ changed }) =>
    `changed its ${changed.map((what) => CHANGED[what]).join(', ')}`,
  'member-unsound': () => 'is unsound (degraded): many members keep suspecting it',
  'member-sound': () => 'has recovered',
  'zone-lost': ({ zone }) => `can't reach any member in zone ${zone}`,
  'zone-returned': ({ zone }) => `can reach zone ${zone} again`,
  accused: ({ status, accusers, health }) =>
    `reported ${status} by others (${reasons(accusers)}), and refuted it. Health score: ${health}`,
  'name-conflict': ({ name, yields }) =>
    `another live node is named ${name}${yields ? ', so this agent is stopping' : ''}: rename ` +
    'one of them',
  isolated: () => 'has no live peers',
  slept: ({ forMs }) => `was paused or offline for ${durationText(forMs)} and is rejoining`,
  'streams-blocked': ({ blocked, direction }) =>
    `TCP connections ${direction === 'out' ? 'to' : 'from'} other members ` +
    (blocked ? 'are blocked: open the port for TCP, too' : 'are working again'),
  'packets-blocked': ({ address, blocked }) =>
    blocked
      ? `fell back to TCP because UDP to or from ${address} is blocked`
      : 'is using UDP again',
  'saving-blocked': ({ blocked, why }) =>
    blocked ? `cannot save its data: ${why}` : 'can save its data again',
  rejected: ({ source, reason, count }) =>
    `rejected input from ${source}: ${reason}, ${numberText(count)} times`,
  'stamp-refused': ({ source, own, aheadMs, count }) =>
    own
      ? `${source} rejected ${count} map writes: the local clock is ${durationText(aheadMs)} ahead`
      : `rejected ${count} map writes from ${source}: its clock is ${durationText(aheadMs)} ahead`,
  'value-refused': ({ key, length }) =>
    `has no room for the key ${key} (${numberText(length)} bytes)`,
  joined: ({ members }) => `joined the cluster: ${numberText(members)} live members`,
  closed: ({ reason }) => `has stopped: ${CLOSED[reason]}`,
  'state-changed': ({ key }) => `changed state key ${key}`,
  'map-changed': ({ key }) => `changed map key ${key}`,
  overflow: ({ dropped }) =>
    `${numberText(dropped)} events were skipped because they arrived too fast`,
};

const CHANGED = { address: 'address', streams: 'TCP reachability', tags: 'tags' };
const CLOSED = {
  left: 'it left the cluster',
  evicted: 'an operator evicted it',
  'name-taken': 'another live node has the same name',
  failed: 'it hit an error; see its log',
};
