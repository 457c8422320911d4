import type { AgentInfo } from '../../agent/client/agent-info.ts';
import type { ZoneSummary } from '../../membership/zones/zones.ts';
import { counted } from './counted.ts';
import { fit, widthOf } from './width.ts';
import { printable } from '../../cluster/events/printable.ts';

/** Keeps `hearsay info` readable. `--json` has more zones, and whole names. */
const ZONES_SHOWN = 10;
const NAME_COLUMNS = 40;

/** Rows of `hearsay info`: the own zone, then one row for each zone. */
export function zoneFields({
  zone,
  zones,
  zonesOmitted = 0,
}: Pick<AgentInfo, 'zone' | 'zones' | 'zonesOmitted'>): [string, string][] {
  if (!zones) return [['zones', zone ? `off; zone=${shortened(zone)} is an ordinary tag` : 'off']];
  const shown = zones.slice(0, ZONES_SHOWN).map(zoneText);
  const more = zones.length + zonesOmitted - shown.length;
  return [
    ['zones', `on; this node is in ${shortened(zone ?? '')}`],
    ...[...shown, ...(more > 0 ? [`and ${more} more`] : [])].map((text): [string, string] => [
      '',
      text,
    ]),
  ];
}

function zoneText({ name, members, relays }: ZoneSummary): string {
  const title = name === '' ? '(no zone)' : shortened(name);
  if (members === 0) return `${title}: LOST, no live member`;
  const names = relays.map(shortened).join(', ');
  const noun = relays.length === 1 ? 'relay' : 'relays';
  return `${title}: ${counted(members, 'member')}, ${noun} ${names}`;
}

function shortened(name: string): string {
  const text = printable(name);
  return widthOf(text) > NAME_COLUMNS ? `${fit(text, NAME_COLUMNS - 1)}…` : text;
}
