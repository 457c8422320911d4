import type { AgentInfo } from '../../agent/client/agent-info.ts';
import { rejectionText } from '../../cluster/joining/rejection-text.ts';
import type { HostCounters, MessageCounts } from '../../core/index.ts';
import type { ProtocolCounters, RequestCounts } from '../../membership/contract/counters.ts';
import { textTable } from '../../core/table.ts';
import { counterText, messageName } from '../../cluster/counter-names.ts';
import type { ZoneSummary } from '../../membership/zones/zones.ts';
import { printable } from '../../core/printable.ts';
import { durationText } from '../../core/quantity-text.ts';
import { counted } from './quantities.ts';
import { expiryText, identityFields } from './identity-text.ts';
import { impairmentsText } from './impairments-text.ts';
import { lockFields } from './lock-text.ts';
import { type StyledLine } from './paint.ts';
import { paragraph, shortened } from './width.ts';

type Field = readonly [name: string, text: string];

/** An agent's description of itself: one field on each line, then a table of messages. */
export function infoLines(info: AgentInfo, columns: number): StyledLine[] {
  const fields = [
    ...nodeFields(info),
    ...(info.protocol === null ? [] : protocolFields(info.protocol)),
    ...hostFields(info.counters),
  ];
  const width = Math.max(...fields.map(([name]) => name.length)) + 2;
  return fields.flatMap(([name, text]) => paragraph(name.padEnd(width), text, columns));
}

/** Leaves out the guest's own name, uptime and counters, which aren't the application's. */
export function applicationLines({ cluster, members }: AgentInfo, columns: number): StyledLine[] {
  const advice =
    'This is an application, not a daemon. For its processes, run `hearsay status` or ' +
    '`hearsay members`. Each process has its own counters, in `cluster.counters()`.';
  return [
    ...paragraph('cluster  ', cluster, columns),
    ...paragraph('members  ', `${members}`, columns),
    [],
    ...paragraph('', advice, columns),
  ];
}

function dnsFields({ address, domain, ...counts }: NonNullable<AgentInfo['dns']>): Field[] {
  const { answered, malformed, rateLimited } = counts;
  return [
    ['DNS server', `${address}, domain ${domain}`],
    ['DNS queries', `${answered} answered, ${malformed} malformed, ${rateLimited} rate-limited`],
  ];
}

function nodeFields(info: AgentInfo): Field[] {
  const { dataDir, impairments, load, nodeId, start } = info;
  const commands = countsText(info.handlers);
  const instance =
    nodeId === null || start === null ? '-' : `${nodeId}, started ${new Date(start).toISOString()}`;
  return [
    ['name', info.name],
    ['cluster', info.cluster],
    ['phase', `${info.phase} for ${durationText(info.uptimeMs)}`],
    ['address', info.address ?? '-'],
    ['instance', instance],
    ['members', `${info.members}, checksum ${info.checksum.toString(16).padStart(8, '0')}`],
    ['health', `${info.health} of 8 (${info.health === 0 ? 'healthy' : 'slow or cut off'})`],
    ...(info.quality ? [['quality', QUALITY_TEXTS[info.quality]] as const] : []),
    ...info.troubles.map(({ cause, why }) => [`trouble: ${cause}`, printable(why)] as const),
    ...zoneFields(info),
    ...(USED_STATES.includes(info.locks.state) ? lockFields(info.locks) : []),
    ['process', `${info.pid}, ${Math.round(info.rssBytes / 2 ** 20)} MB, version ${info.version}`],
    ...(info.http ? [['dashboard', info.http] as const] : []),
    ...(info.dns ? dnsFields(info.dns) : []),
    ...(info.identity ? identityFields(info.identity) : []),
    ...(info.tls ? [['TLS certificate', expiryText(info.tls.expires)] as const] : []),
    ...(info.https ? [['HTTPS certificate', expiryText(info.https.expires)] as const] : []),
    ['compression', info.compress ? 'on, with members that also enable it' : 'off'],
    ...(dataDir === null ? [] : [['data', dataDirText(dataDir)] as const]),
    ...(impairments === null ? [] : [['impaired', impairmentsText(impairments)] as const]),
    ...(commands === NONE ? [] : [['commands', commands] as const]),
    ...(load === null ? [] : loadFields(load)),
  ];
}

function dataDirText(dataDir: NonNullable<AgentInfo['dataDir']>): string {
  const { blocked, logBytes, path, valueBytes, values } = dataDir;
  const large = values === 0 ? '' : `, ${valueBytes} B in large values`;
  return `${path}, ${logBytes} B log${large}${blocked ? ', CANNOT BE WRITTEN' : ''}`;
}

function loadFields({ turnedAway, parts, ...load }: NonNullable<AgentInfo['load']>): Field[] {
  return [
    ['in memory', countsText({ ...load, ...parts })],
    ['ignored', countsText(turnedAway)],
  ];
}

function protocolFields(counters: ProtocolCounters): Field[] {
  const { probes, relays, suspicions, deaths, held, refutations, exchanges } = counters;
  return [
    ['pings', requestsText(probes.direct)],
    ['indirect pings', requestsText(probes.indirect)],
    ['TCP pings', requestsText(probes.stream)],
    ['failed probes', countsText(probes.failed)],
    ['pings for others', requestsText(relays)],
    ['suspicions', countsText(suspicions)],
    ['declared dead', countsText(deaths)],
    ['declared later', countsText(held)],
    ['refutations', refutations === 0 ? NONE : `${refutations} (suspicions of this node)`],
    ['push-pulls', countsText(exchanges)],
  ];
}

function hostFields(counters: HostCounters): Field[] {
  const { packetBytesIn, packetBytesOut, streamBytesIn, streamBytesOut } = counters;
  const { dials, dialsOpened, dialsFailed, accepts, failures, rejected } = counters;
  const { packetsDropped, heldDropped, unroutable, misdirected, timersLate } = counters;
  return [
    ['UDP', `${packetBytesIn} B in, ${packetBytesOut} B out`],
    ['TCP', `${streamBytesIn} B in, ${streamBytesOut} B out`],
    ['connections', `${dials} dialled, ${dialsOpened} opened, ${accepts} accepted`],
    ['failed dials', countsText(dialsFailed)],
    ['failed sends', countsText(failures)],
    ['rejected', rejectedText(rejected)],
    ['dropped packets', countsText({ packetsDropped, heldDropped, unroutable, misdirected })],
    ['late timers', timersLate === 0 ? NONE : `${timersLate}, ${LATE_TEXT}`],
  ];
}

function requestsText({ sent, answered }: RequestCounts): string {
  return `${sent} sent, ${answered} answered`;
}

/** Lists the counters above 0: `3 refused, 1 lost`. */
function countsText(counts: object): string {
  const positive = Object.entries(counts).filter(([, count]) => count !== 0);
  return positive.map(([key, count]) => counterText(count as number, key)).join(', ') || NONE;
}

/** `3 plain (not encrypted, but this node has a key)`. */
function rejectedText(rejected: HostCounters['rejected']): string {
  const reasons = Object.entries(rejected);
  const texts = reasons.map(([reason, count]) => `${count} ${reason} (${rejectionText(reason)})`);
  return texts.join(', ') || NONE;
}

/** An agent that does not use locks shows nothing about them. */
const USED_STATES = ['blocked', 'ready'];
const NONE = 'none';
const QUALITY_TEXTS = {
  sound: 'sound',
  unsound: 'UNSOUND: owns keys in a hash ring only if it has no sound member',
};
const LATE_TEXT = 'by more than 20 ms: this process was paused or short of CPU';

/** Number and size of messages by type, over UDP and TCP together. */
export function messageTable({ messagesIn, messagesOut }: HostCounters): string {
  const types = [...new Set([...Object.keys(messagesIn), ...Object.keys(messagesOut)])];
  const sum = (counts: MessageCounts | undefined): [number, number] =>
    counts === undefined
      ? [0, 0]
      : [counts.packets + counts.streamed, counts.packetBytes + counts.streamedBytes];
  const rows = types.map((type) => {
    const [received, bytesIn] = sum(messagesIn[type]);
    const [sent, bytesOut] = sum(messagesOut[type]);
    return {
      message: messageName(type),
      in: received,
      'B in': bytesIn,
      out: sent,
      'B out': bytesOut,
    };
  });
  return textTable(rows.sort((a, b) => (a.message < b.message ? -1 : 1)));
}

/** Keeps `hearsay info` readable. `--json` has more zones, and whole names. */
const ZONES_SHOWN = 10;
const NAME_COLUMNS = 40;

/** Rows of `hearsay info`: the own zone, then one row for each zone. */
export function zoneFields({
  zone,
  zones,
  zonesOmitted,
}: Pick<AgentInfo, 'zone' | 'zones' | 'zonesOmitted'>): [string, string][] {
  if (!zones) return [['zones', zone ? `off; zone=${shortName(zone)} is an ordinary tag` : 'off']];
  const shown = zones.slice(0, ZONES_SHOWN).map(zoneText);
  const more = zones.length + zonesOmitted - shown.length;
  return [
    ['zones', `on; this node is in ${shortName(zone ?? '')}`],
    ...[...shown, ...(more > 0 ? [`and ${more} more`] : [])].map((text): [string, string] => [
      '',
      text,
    ]),
  ];
}

function zoneText({ name, members, relays }: ZoneSummary): string {
  const title = name === '' ? '(no zone)' : shortName(name);
  if (members === 0) return `${title}: LOST, no live member`;
  const names = relays.map(shortName).join(', ');
  const noun = relays.length === 1 ? 'relay' : 'relays';
  return `${title}: ${counted(members, 'member')}, ${noun} ${names}`;
}

function shortName(name: string): string {
  return shortened(name, NAME_COLUMNS);
}
