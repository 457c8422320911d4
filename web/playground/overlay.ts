/** Drawings over the nodes: names, packets, timeouts, network faults, and the mark of a crash. */
import type { Countdown } from '../../src/lab/playground/member-tables.ts';
import { packetLabel } from '../../src/lab/playground/packet-label.ts';
import type { Packet } from '../../src/lab/playground/packet-log.ts';
import type { Wording } from '../../src/lab/playground/packet-words.ts';
import type { Surface } from '../shared/node-field.tsx';
import { colour } from '../shared/theme.ts';
import {
  centresAround,
  gapBetween,
  LABEL_HEIGHT,
  LabelPlaces,
  nearestIn,
  squareAt,
  type Box,
  type Point,
} from './label-places.ts';

export interface Scene {
  readonly ms: number;
  /** Number of nodes that show their name: all or none. */
  readonly named: number;
  /** Default: n0, n1 and so on. */
  readonly names?: readonly string[];
  /** True puts names at the upper right, clear of horizontal and vertical links. */
  readonly hasCornerNames?: boolean;
  /** What each node has, shown beside it. */
  readonly badges: readonly (readonly Tag[])[];
  readonly crash: { readonly node: number; readonly text: string } | undefined;
  /** True draws a partition as a line between the two halves. */
  readonly isHalved?: boolean;
  /** Nodes that any other partition isolates. */
  readonly cutOff: readonly number[];
  readonly broken: {
    readonly links: readonly (readonly [number, number])[];
    readonly text: string;
  };
  readonly countdowns?: readonly Countdown[] | undefined;
  readonly packets: readonly Packet[];
  /** True fades the packets without data or calls for locks, and omits their labels. */
  readonly isAboutData: boolean;
  readonly opened: Packet | undefined;
  readonly wording: Wording;
  /** The word for a lost packet. */
  readonly lost: string;
}

/** The dot or the label of a packet. */
export interface PacketTarget {
  readonly packet: Packet;
  readonly box: Box;
}

export interface Tag {
  readonly text: string;
  readonly colourName: string;
  readonly isFilled: boolean;
  /** Replaces the text of a badge in a crowded picture. */
  readonly short?: string;
}

/** A packet at one moment. */
interface Flight extends Tag {
  readonly packet: Packet;
  readonly start: Point;
  readonly at: Point;
  readonly end: Point;
  readonly opacity: number;
}

const DATA_KINDS = /^(data-|lock-(request|reply))/;
/** Part of its time after which a lost packet stops and fades. */
const LOST_AT = 0.4;
/** CSS pixels by which a finger can miss a packet. */
const REACH = 14;
/** CSS pixels beside the text of a label, on both sides together. */
const PADDING = 12;

/** CSS pixels of the picture's width that each node needs for badges with words. */
const WIDTH_PER_NODE = 45;

/** Draws each packet as a dot on its way, then the labels that have room, the important first. */
export function drawScene(surface: Surface, scene: Scene): readonly PacketTarget[] {
  const { centreOf, context, hint, nodeRadius } = surface;
  const isOpened = ({ packet }: Flight): boolean => packet.id === scene.opened?.id;
  const rank = (flight: Flight): number =>
    isOpened(flight) ? -1 : Number(flight.colourName === 'quiet');
  const flights = scene.packets
    .map((packet) => flightOf(surface, packet, scene))
    .toSorted((a, b) => rank(a) - rank(b));
  drawPartition(surface, scene);
  for (const flight of flights) drawFlight(context, flight, isOpened(flight));
  context.globalAlpha = 1;
  for (const countdown of scene.countdowns ?? []) drawCountdown(surface, countdown);

  const nodes = Array.from({ length: scene.named }, (_, node) => node);
  const boxes = nodes.map((node) => squareAt(centreOf(node), 2 * nodeRadius));
  const places = new LabelPlaces(surface, boxes);
  drawNames(
    surface,
    places,
    nodes.filter((node) => node !== scene.crash?.node),
    scene,
  );
  setFont(context, '12px');
  if (scene.crash !== undefined) drawCrash(surface, places, scene.crash.node, scene.crash.text);
  drawBadges(surface, places, boxes, scene.badges);
  setFont(context, '12px');
  for (const link of scene.broken.links) drawBrokenLink(surface, places, link, scene.broken.text);
  if (hint !== undefined) {
    const tag = { text: hint.text, colourName: 'text', isFilled: true };
    drawTag(context, places, tag, inwards(surface, centreOf(hint.node)));
  }

  const targets = flights.map(({ at, packet }) => ({ packet, box: squareAt(at, 0) }));
  for (const flight of flights) {
    const { at, end, opacity, packet, start, text } = flight;
    if (text === '') continue;
    context.globalAlpha = opacity;
    const [x, y] = at;
    const near: Point[] = [
      at,
      [x, y - 14],
      [x, y + 14],
      between(at, between(start, end, 0.5), 0.5),
    ];
    const box = drawTag(
      context,
      places,
      flight,
      isOpened(flight) ? [...near, ...inwards(surface, at)] : near,
    );
    if (box !== undefined) targets.push({ packet, box });
  }
  context.globalAlpha = 1;
  return targets;
}

/** Returns the packet at a point, or the nearest one within reach. */
export function packetAt(targets: readonly PacketTarget[], point: Point): Packet | undefined {
  const gap = ({ box }: PacketTarget): number => gapBetween(box, squareAt(point, 0));
  return targets.filter((target) => gap(target) <= REACH).toSorted((a, b) => gap(a) - gap(b))[0]
    ?.packet;
}

function drawNames(
  surface: Surface,
  places: LabelPlaces,
  nodes: readonly number[],
  { hasCornerNames, names = [] }: Scene,
): void {
  const { centreOf, context, nodeRadius } = surface;
  setFont(context, 'bold 14px');
  context.fillStyle = colour('text');
  for (const node of nodes) {
    const name = names[node] ?? `n${node}`;
    const { width } = context.measureText(name);
    const [x, y] = centreOf(node);
    const corner: Point[] = hasCornerNames ? [[x + 3 + width / 2, y - nodeRadius - 11]] : [];
    const box = places.take(width, [...corner, ...beside(surface, node, width)]);
    if (box !== undefined) context.fillText(name, box.x, box.y);
  }
}

/**
 * Prefers the outer side, where no packets fly. Round ends tell a badge from a packet, and a stem
 * ties it to its node.
 */
function drawBadges(
  { context, height, nodeRadius, width }: Surface,
  places: LabelPlaces,
  nodes: readonly Box[],
  badges: Scene['badges'],
): void {
  const isCrowded = width < WIDTH_PER_NODE * nodes.length;
  setFont(context, 'bold 13px');
  for (const [node, own] of nodes.entries()) {
    const centre: Point = [own.x, own.y];
    const outwards = Math.atan2(own.y - height / 2, own.x - width / 2);
    for (const badge of badges[node] ?? []) {
      const text = isCrowded ? (badge.short ?? badge.text) : badge.text;
      const room = context.measureText(text).width + PADDING;
      const centres = centresAround(own, nodes, room, outwards);
      const box = drawTag(context, places, { ...badge, text }, centres, LABEL_HEIGHT / 2);
      if (box === undefined) continue;
      const end = nearestIn({ ...box, width: box.width - LABEL_HEIGHT }, centre);
      const rim = nodeRadius / Math.hypot(end[0] - own.x, end[1] - own.y);
      context.strokeStyle = colour(badge.colourName);
      context.lineWidth = 2;
      drawLine(context, between(centre, end, rim), end, []);
    }
  }
}

/** Draws what is left of a timeout as a ring, in the colour of its outcome. */
function drawCountdown(surface: Surface, { left, node, outcome }: Countdown): void {
  const { centreOf, context, nodeRadius } = surface;
  const arc = (part: number, colourName: string): void => {
    context.beginPath();
    context.arc(...centreOf(node), nodeRadius + 4, -Math.PI / 2, (2 * part - 0.5) * Math.PI);
    context.strokeStyle = colour(colourName);
    context.stroke();
  };
  context.lineWidth = 4;
  arc(1, 'line');
  arc(left, outcome === 'removed' ? 'quiet' : outcome);
}

function drawPartition(surface: Surface, { cutOff, isHalved = false }: Scene): void {
  const { centreOf, context, height, nodeRadius, width } = surface;
  context.strokeStyle = colour('dead');
  context.lineWidth = isHalved ? 3 : 2;
  if (isHalved) drawLine(context, [width / 2, 0], [width / 2, height], []);
  for (const node of cutOff) {
    context.beginPath();
    context.arc(...centreOf(node), nodeRadius + 2, 0, 2 * Math.PI);
    context.stroke();
  }
}

/** Draws a halo that is large even around a tiny node, and a text in the place of its name. */
function drawCrash(surface: Surface, places: LabelPlaces, node: number, text: string): void {
  const { centreOf, context, nodeRadius } = surface;
  context.beginPath();
  context.arc(...centreOf(node), Math.max(14, nodeRadius + 6), 0, 2 * Math.PI);
  context.strokeStyle = colour('dead');
  context.lineWidth = 3;
  context.stroke();
  const centres = beside(surface, node, context.measureText(text).width + PADDING);
  drawTag(context, places, { text, colourName: 'dead', isFilled: true }, centres);
}

function drawBrokenLink(
  surface: Surface,
  places: LabelPlaces,
  link: readonly [number, number],
  text: string,
): void {
  const { context } = surface;
  const [start, end] = wayBetween(surface, ...link);
  context.strokeStyle = colour('dead');
  context.lineWidth = 3;
  drawLine(context, start, end, [7, 5]);
  const middle = between(start, end, 0.5);
  const tag = { text: `✕ ${text}`, colourName: 'dead', isFilled: false };
  const [x, y] = middle;
  const dx = (context.measureText(tag.text).width + PADDING) / 2 + 3;
  const dy = surface.nodeRadius + 11;
  // On a short link, a label further away would seem to belong to another link.
  const near: Point[] = [middle, [x - dx, y], [x + dx, y], [x, y + dy]];
  drawTag(context, places, tag, [...near, ...inwards(surface, middle)]);
}

function drawFlight(context: CanvasRenderingContext2D, flight: Flight, isOpened: boolean): void {
  const { at, colourName, end, opacity, start } = flight;
  context.strokeStyle = colour(colourName);
  context.lineWidth = isOpened ? 3 : 1.5;
  context.globalAlpha = 0.7 * opacity;
  drawLine(context, start, at, []);
  drawLine(context, end, at, [2, 5]);
  context.fillStyle = colour(colourName);
  context.beginPath();
  context.arc(...at, isOpened ? 6 : 4, 0, 2 * Math.PI);
  context.fill();
}

function flightOf(surface: Surface, packet: Packet, scene: Scene): Flight {
  const { endMs, id, isLost, isStreamed, sentMs } = packet;
  const [start, end] = wayBetween(surface, packet.from, packet.to);
  const part = (scene.ms - sentMs) / (endMs - sentMs);
  const { label, tells } = packetLabel(packet, scene.wording);
  const hasStopped = isLost && part > LOST_AT;
  const isOpened = scene.opened?.id === id;
  const fading = hasStopped ? 1 - ((part - LOST_AT) / (1 - LOST_AT)) ** 3 : 1;
  const opacity = scene.opened === undefined ? fading : isOpened ? 1 : 0.4 * fading;
  const way = { packet, start, end, opacity, at: between(start, end, hasStopped ? LOST_AT : part) };
  if (scene.isAboutData && !isOpened && !DATA_KINDS.test(packet.kind))
    return { ...way, opacity: 0.25 * opacity, text: '', colourName: 'quiet', isFilled: false };
  if (hasStopped)
    return { ...way, text: `✕ ${scene.lost}: ${label}`, colourName: 'dead', isFilled: false };
  // TCP is worth a word only in a system that also uses UDP.
  const text =
    isStreamed && ['hearsay', 'serf'].includes(scene.wording.design) ? `TCP ${label}` : label;
  const colourName = tells === 'news' ? 'accent' : (tells ?? (isOpened ? 'text' : 'quiet'));
  return { ...way, text, colourName, isFilled: colourName !== 'quiet' };
}

/** From the rim of one node to that of another. */
function wayBetween({ centreOf, nodeRadius }: Surface, a: number, b: number): [Point, Point] {
  const [from, to] = [centreOf(a), centreOf(b)];
  const rim = Math.min(0.5, (nodeRadius + 3) / Math.hypot(to[0] - from[0], to[1] - from[1]));
  return [between(from, to, rim), between(to, from, rim)];
}

function between([x, y]: Point, [toX, toY]: Point, part: number): Point {
  return [x + (toX - x) * part, y + (toY - y) * part];
}

/** Centres for a label of a node, the outer ones first. */
function beside(surface: Surface, node: number, labelWidth: number): readonly Point[] {
  const { centreOf, height, nodeRadius, width } = surface;
  const [x, y] = centreOf(node);
  const radius = Math.max(8, nodeRadius);
  const dx = (x < width / 2 ? -1 : 1) * (radius + 7 + labelWidth / 2);
  const dy = (y < height / 2 ? -1 : 1) * (radius + 15);
  const around: Point[] = [
    [x, y + dy],
    [x + dx / 2, y + dy],
    [x + dx, y],
    [x - dx, y],
    [x, y - dy],
  ];
  // Above or below a node at the side, a name would stand close to the neighbour.
  if (Math.abs(y - height / 2) < height / 5) around.unshift([x + dx, y], [x - dx, y]);
  const fits = ([, top]: Point): boolean =>
    Math.abs(top - height / 2) <= (height - LABEL_HEIGHT) / 2;
  return [...around.filter(fits), ...inwards(surface, [x, y])];
}

/** Centres from a point to the middle of the picture and a little beyond. */
function inwards({ height, width }: Surface, from: Point): readonly Point[] {
  return Array.from({ length: 14 }, (_, i) => between(from, [width / 2, height / 2], (i + 1) / 10));
}

function drawLine(
  context: CanvasRenderingContext2D,
  from: Point,
  to: Point,
  dashes: number[],
): void {
  context.setLineDash(dashes);
  context.beginPath();
  context.moveTo(...from);
  context.lineTo(...to);
  context.stroke();
  context.setLineDash([]);
}

/** Draws a label at the first of the centres that has room, if any has. */
function drawTag(
  context: CanvasRenderingContext2D,
  places: LabelPlaces,
  { colourName, isFilled, text }: Tag,
  centres: readonly Point[],
  radius = 3,
): Box | undefined {
  const box = places.take(context.measureText(text).width + PADDING, centres);
  if (box === undefined) return undefined;
  const { height, width, x, y } = box;
  context.beginPath();
  context.roundRect(x - width / 2, y - height / 2, width, height, radius);
  context.fillStyle = colour(isFilled ? colourName : 'panel');
  context.strokeStyle = colour(isFilled ? 'panel' : colourName);
  context.lineWidth = 1;
  context.fill();
  context.stroke();
  context.fillStyle = colour(isFilled ? 'panel' : colourName);
  context.fillText(text, x, y + 1, width - 2);
  return box;
}

function setFont(context: CanvasRenderingContext2D, size: string): void {
  context.font = `${size} system-ui, sans-serif`;
  context.textAlign = 'center';
  context.textBaseline = 'middle';
}
