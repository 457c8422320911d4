import type { HistoryEntry } from '../../cluster/events/history-entry.ts';
import type { MemberDetails } from '../../agent/client/messages.ts';
import { shownSince, shownStatus } from '../../agent/client/shown-status.ts';
import {
  accusersText,
  failureText,
  outageText,
  probeText,
} from '../../cluster/events/log-event.ts';
import type { ProbeRecord } from '../../membership/swim/probe-records.ts';
import { durationText } from '../../core/quantity-text.ts';
import { span, type StyledLine } from './paint.ts';
import { paragraph } from './width.ts';
import { tagsText } from './member-table.ts';

/**
 * One member: its fields, why it was suspected, and its history.
 *
 * @param columns maximum width of a line
 */
export function memberDetails(details: MemberDetails, now: number, columns: number): StyledLine[] {
  const { member, history, why } = details;
  const age = (since: number | null) => (since === null ? '' : ` for ${durationText(now - since)}`);
  const quality = shownStatus(member) === 'unsound' ? `, unsound${age(shownSince(member))}` : '';
  const fields: [string, string][] = [
    ['name', member.name],
    ['status', `${member.status}${age(member.since)}${quality}`],
    ['address', member.address],
    ['instance', `${member.nodeId}, started ${new Date(member.start).toISOString()}`],
    ['TCP', streamsText(member)],
    ['tags', tagsText(member.tags) || '-'],
    ['last probe', lastProbeText(member.probe, now)],
  ];
  return [
    ...fields.flatMap(([name, text]) => paragraph(name.padEnd(FIELD_COLUMNS), text, columns)),
    [],
    [span('Why', 'strong')],
    ...why.flatMap((text) => paragraph('  ', text, columns)),
    [],
    [span('History'.padEnd(28), 'strong'), span('instance', 'faint')],
    ...(history.length === 0 ? [[span('  This agent has no history for it.')]] : []),
    ...history.flatMap((entry) => {
      const lead = `  ${new Date(entry.at).toISOString()}  ${entry.life.slice(0, 8)}  `;
      return paragraph(lead, historyText(entry), columns);
    }),
  ];
}

const FIELD_COLUMNS = 12;

/** For a member that is not alive this is its last report. */
function streamsText({ status, streams }: MemberDetails['member']): string {
  if (streams === 'unknown') return 'not tested';
  const text = streams === 'yes' ? 'reachable' : 'not reachable from other members';
  return status === 'alive' ? text : `was ${text}`;
}

function lastProbeText(probe: ProbeRecord | undefined, now: number): string {
  if (probe === undefined) return 'not probed by this node yet';
  const { path, via, tookMs, rttMs } = probe;
  const took = durationText(tookMs);
  const usual = rttMs === undefined ? '' : `; usual round trip ${durationText(rttMs)}`;
  const results = {
    direct: `reply after ${took}`,
    indirect: `reply through ${via ?? 'another member'} after ${took}`,
    stream: `reply over TCP after ${took}`,
    silence: `no reply within ${took}`,
    refused: `connection refused after ${took}`,
    gone: `reply from another instance after ${took}`,
  };
  return `${durationText(now - probe.at)} ago: ${results[path]}${usual}`;
}

function historyText(entry: HistoryEntry): string {
  switch (entry.type) {
    case 'joined': {
      const { address, runningSince } = entry;
      if (runningSince === undefined) return `joined at ${address}`;
      return `first seen at ${address}, running since ${new Date(runningSince).toISOString()}`;
    }
    case 'rejoined':
      return `${entry.why} at ${entry.address}; previously ${entry.before.status}`;
    case 'suspected':
      return suspicionText(entry);
    case 'refuted': {
      const how = entry.withdrawn ? 'no longer suspected' : 'refuted the suspicion';
      return `${how} after ${durationText(entry.afterMs)}`;
    }
    case 'failed': {
      const by = entry.own ? 'this node' : 'another member';
      return `declared dead by ${by}: ${failureText(entry)}`;
    }
    case 'unsound':
      return 'became unsound';
    case 'sound':
      return 'became sound again';
    case 'left':
      return 'left';
    case 'evicted':
      return 'evicted by an operator';
    case 'updated':
      return `changed its ${entry.changed.join(', ')}; its address is ${entry.address}`;
    case 'slept':
      return `was paused or offline for ${durationText(entry.forMs)} and rejoined`;
    case 'accused': {
      const result = accusersText(entry.accusers);
      return `refuted a report that it is ${entry.status}: ${result}; ${healthText(entry.health)}`;
    }
  }
}

function suspicionText({
  accuser,
  accusers,
  again,
  outage,
  path,
}: Extract<HistoryEntry, { readonly type: 'suspected' }>): string {
  if (outage !== undefined) return `suspected: ${outageText(outage)}`;
  const text = `${again ? 'also ' : ''}suspected by ${accuser}: ${accusersText(accusers)}`;
  return again || path === undefined
    ? text
    : `${text}; ${probeText(path)}; ${healthText(path.health)}`;
}

/** The health score of this agent. */
function healthText(score: number): string {
  return `health score of this node: ${score} of 8 (0 is healthy)`;
}
