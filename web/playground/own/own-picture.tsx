import type { JSX } from 'preact';
import { useMemo, useRef } from 'preact/hooks';
import { printable } from '../../../src/core/printable.ts';
import type { OwnRecording } from '../../../src/lab/own/own-recording.ts';
import type { View } from '../../../src/lab/own/views.ts';
import type { Packet } from '../../../src/lab/playground/packet-log.ts';
import { textsOf } from '../../shared/language.ts';
import { NodeField, type NodeFieldProps } from '../../shared/node-field.tsx';
import { NodeLegend } from '../../shared/node-legend.tsx';
import { drawScene, packetAt, type PacketTarget } from '../overlay.ts';
import { cutsAt } from './cuts.ts';
import { nodeStates, opened, player, selected, tables, views } from './own-state.ts';
import { OWN_TEXTS } from './own-texts.ts';
import { isEmpty } from './state-rows.ts';
import { linksOf, topologyLayout } from './topology-layout.ts';

const LOOKS = {
  alive: { colour: 'alive', shape: 'disc' },
  suspect: { colour: 'suspect', shape: 'triangle' },
  dead: { colour: 'dead', shape: 'square' },
  unknown: { colour: 'quiet', shape: 'ring' },
  same: { colour: 'accent', shape: 'disc' },
  different: { colour: 'quiet', shape: 'ring' },
  sameState: { colour: 'accent', shape: 'disc' },
  otherState: { colour: 'quiet', shape: 'square' },
  emptyState: { colour: 'quiet', shape: 'ring' },
  runs: { colour: 'quiet', shape: 'disc' },
  down: { colour: 'dead', shape: 'cross' },
} as const;
type Look = keyof typeof LOOKS;
const LOOK_NAMES = Object.keys(LOOKS) as Look[];

/** A faster packet is drawn for so long, and still arrives at its true time. */
const FLIGHT_MS_MIN = 100;
/** More would hide the nodes. */
const PACKETS_MAX = 200;
/** More nodes need a taller picture. */
const ROOMY_NODES_MAX = 16;

/** The nodes as the selected one sees them, and the packets on their way. */
export function OwnPicture({ run }: { readonly run: OwnRecording }): JSX.Element {
  const texts = textsOf(OWN_TEXTS);
  const { names } = run;
  const viewer = names[selected.value]!;
  const { running } = views.value;
  const looks = useMemo(
    () => LOOK_NAMES.map((name) => ({ ...LOOKS[name], label: texts.looks[name] })),
    [texts],
  );
  const states = useMemo(
    () => Uint8Array.from(names, (name) => LOOK_NAMES.indexOf(lookOf(name, viewer, running))),
    [running, viewer, nodeStates.value],
  );
  const packets = useMemo(() => packetsOf(run), [run]);
  const overlay = useOverlay(run, packets);
  const arrange = useMemo(() => topologyLayout(run.topology), [run]);
  const lines = useMemo(() => linksOf(run.topology, names.length), [run]);
  const openNext = (): void => {
    const isAtOpened =
      opened.value !== undefined && player.ms.value === middleOf(packets[opened.value]!);
    const next = isAtOpened
      ? packets[opened.value! + 1]
      : packets.find(({ endMs }) => endMs > player.ms.value);
    if (next !== undefined) open(next);
  };
  return (
    <section class="panel nodes">
      <div class="pictures">
        <figure>
          <figcaption>
            <span class="round">
              {(tables.value.length > 0 ? texts.seenBy : texts.comparedWith)(printable(viewer))}
            </span>
            <button class="next-packet" onClick={openNext}>
              {texts.nextPacket}
            </button>
          </figcaption>
          <div class={names.length > ROOMY_NODES_MAX ? 'picture crowded' : 'picture'}>
            <NodeField
              label={texts.picture}
              {...{ arrange, lines, looks, states }}
              {...overlay}
              isNamed
              selected={selected.value}
              onSelect={(node) => (selected.value = node ?? selected.value)}
              describe={(node) => `${printable(names[node]!)}: ${looks[states[node]!]!.label}`}
            />
          </div>
        </figure>
      </div>
      <NodeLegend
        looks={looks}
        counts={looks.map((_, i) => states.filter((one) => one === i).length)}
      />
    </section>
  );
}

function useOverlay(
  { faults, names, topology }: OwnRecording,
  packets: readonly Packet[],
): Pick<NodeFieldProps, 'overlay' | 'actionAt'> {
  const texts = textsOf(OWN_TEXTS);
  const targets = useRef<readonly PacketTarget[]>([]);
  const ms = player.ms.value;
  const stopped = { text: texts.looks.down, colourName: 'dead', isFilled: true };
  const cuts = cutsAt(faults, ms);
  const links = cuts.pairs.map(([a, b]) => [names.indexOf(a), names.indexOf(b)] as const);
  const scene = {
    ms,
    named: names.length,
    names: names.map((name) => printable(name)),
    badges: names.map((name) => (views.value.running.has(name) ? [] : [stopped])),
    crash: undefined,
    cutOff: cuts.nodes.map((name) => names.indexOf(name)),
    broken: { links, text: texts.cutLink },
    hasCornerNames: topology === 'grid' || topology === 'line',
    packets: packets
      .filter(({ endMs, sentMs }) => sentMs <= ms && ms < endMs)
      .slice(0, PACKETS_MAX),
    isAboutData: false,
    opened: player.isPlaying.value ? undefined : packets[opened.value ?? -1],
    wording: { design: 'own', language: 'en' },
    lost: texts.lostPacket,
  } as const;
  return {
    overlay: (surface) => (targets.current = drawScene(surface, scene)),
    actionAt(x, y) {
      const packet = packetAt(targets.current, [x, y]);
      return packet && (() => open(packet));
    },
  };
}

function open(packet: Packet): void {
  opened.value = packet.id;
  player.pause();
  player.ms.value = middleOf(packet);
}

function middleOf({ endMs, sentMs }: Packet): number {
  return Math.max(0, (sentMs + endMs) / 2);
}

function lookOf(name: string, viewer: string, running: ReadonlyMap<string, View>): Look {
  const { members, values } = running.get(viewer) ?? {};
  if (members) return name === viewer ? 'alive' : ((members.get(name) ?? 'unknown') as Look);
  if (!running.has(name)) return 'down';
  const theirs = running.get(name)!.values;
  if (!values || !theirs) return stateLookOf(name, viewer);
  const keys = [...values.keys(), ...theirs.keys()];
  return keys.every((key) => values.get(key) === theirs.get(key)) ? 'same' : 'different';
}

function stateLookOf(name: string, viewer: string): Look {
  const json = nodeStates.value.get(name);
  if (json === undefined) return 'runs';
  if (isEmpty(JSON.parse(json))) return 'emptyState';
  return json === nodeStates.value.get(viewer) ? 'sameState' : 'otherState';
}

function packetsOf({ names, packets }: OwnRecording): Packet[] {
  return packets.map(({ from, latencyMs, sentMs, to, type }, id) => {
    const endMs = sentMs + (latencyMs < 0 ? FLIGHT_MS_MIN : latencyMs);
    return {
      id,
      from: names.indexOf(from),
      to: names.indexOf(to),
      sentMs: Math.min(sentMs, endMs - FLIGHT_MS_MIN),
      endMs,
      isLost: latencyMs < 0,
      isStreamed: false,
      kind: type,
      fields: {},
      rows: [],
    };
  });
}
