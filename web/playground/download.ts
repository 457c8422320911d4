/** Files of the shown run. Each has the whole run, however much of it was played. */
import { legendCounts } from '../../src/lab/playground/frame-looks.ts';
import { theoryCurve } from '../../src/lab/playground/theory.ts';
import { countUntil } from '../../src/lab/playground/time-series.ts';
import { chartCanvas, type Line } from '../shared/line-chart.tsx';
import { drawShape, type NodeLook } from '../shared/node-sprites.ts';
import { colour } from '../shared/theme.ts';
import { currentLink } from './address.ts';
import { curveTimes, expectedAt } from './curve-points.ts';
import { chartOf } from './curve.tsx';
import { legendOf } from './node-looks.ts';
import {
  clicks,
  finishRuns,
  player,
  rival,
  settings,
  shownRuns,
  type ShownRun,
} from './playground.ts';
import { wordingOf } from './row-table.tsx';
import { captionOf } from './status-text.ts';
import { answer, answerLines, rivalAnswer } from './survey.ts';
import { choiceOf } from './titles.ts';

export async function downloadScenario(run: ShownRun): Promise<void> {
  const suffix = shownRuns.value.length > 1 ? `-${choiceOf(run)}` : '';
  const text = JSON.stringify((await run.session.export()).scenario, null, 2);
  const blob = new Blob([`${text}\n`], { type: 'application/json' });
  download(blob, `hearsay-scenario${suffix}.json`);
}

/**
 * Number of nodes that know over time, in each run and in theory. Besides evenly spaced rows, it
 * has one for each fault and for each millisecond in which a count changes.
 */
export async function downloadCurve(): Promise<void> {
  if (!(await finishRuns())) return;
  const runs = shownRuns.value;
  const theory = theoryCurve(settings.value);
  const names = runs.map(choiceOf);
  const times = [...curveTimes(), ...clicks.value.map(({ atMs }) => atMs)];
  const curves = await Promise.all(runs.map(exactCurveOf));
  const allTimes = new Set(times.concat(...curves.map((curve) => curve.times)).map(Math.ceil));
  const rows = [...allTimes]
    .toSorted((a, b) => a - b)
    .map((ms) => [
      ms / 1000,
      ...curves.map((curve) => curve.known[countUntil(curve.times, ms) - 1] ?? 0),
      ...(theory === undefined ? [] : [expectedAt(theory, ms).toFixed(1)]),
    ]);
  const head = ['seconds', ...names, ...(theory === undefined ? [] : ['theory'])];
  const text = [head, ...rows].map((cells) => `${cells.join(',')}\n`).join('');
  download(new Blob([text], { type: 'text/csv' }), 'hearsay-curve.csv');
}

async function exactCurveOf({ session }: ShownRun): Promise<Record<'times' | 'known', number[]>> {
  const { changes } = await session.export();
  return { times: changes.map(([atMs]) => atMs), known: changes.map(([, known]) => known) };
}

interface PicturePart {
  readonly title: string;
  readonly canvas: HTMLCanvasElement;
  readonly lines: readonly Line[];
}

/** Size of the chart in a picture, in CSS pixels. */
const CHART = { width: 480, height: 280 };

/** The nodes at the shown moment and the whole curves, with the answer and the link. */
export async function downloadPicture(): Promise<void> {
  await nodesDrawn();
  const parts = [...document.querySelectorAll('.picture')].map(copyOfNodes);
  const looks = shownLooks();
  if (!(await finishRuns(isAnswered))) return;
  const chart = chartOf(Infinity, player.endMs.value);
  if (chart !== undefined) {
    const canvas = await chartCanvas({ ...chart, height: CHART.height }, CHART.width);
    parts.push({ title: chart.label, canvas, lines: chart.lines });
  }
  const blob = await new Promise<Blob | null>((resolve) => pictureOf(parts, looks).toBlob(resolve));
  if (blob !== null) download(blob, 'hearsay.png');
}

/** Waits if the page has just opened, because the first frame comes from a worker. */
async function nodesDrawn(): Promise<void> {
  const isEmpty = ({ session }: ShownRun): boolean =>
    session.frame.value.values.length === 0 && session.failure.value === undefined;
  do await new Promise(requestAnimationFrame);
  while (shownRuns.value.some(isEmpty));
}

/** Each look that a node has at the shown moment, once. */
function shownLooks(): readonly NodeLook[] {
  const looks = shownRuns.value.flatMap((run) => {
    const frame = run.session.frame.value;
    const counts = legendCounts(frame);
    return legendOf(frame.question, wordingOf(run)).filter((_, i) => counts[i]! > 0);
  });
  return [...new Map(looks.map((look) => [look.label, look])).values()];
}

function isAnswered(): boolean {
  return (
    answer.value !== undefined && (rival.value === undefined || rivalAnswer.value !== undefined)
  );
}

function copyOfNodes(picture: Element, index: number): PicturePart {
  const layers = picture.querySelectorAll('canvas');
  const canvas = layers[0]!.cloneNode() as HTMLCanvasElement;
  const context = canvas.getContext('2d')!;
  const messages = picture.querySelector('path');
  if (messages !== null) drawPath(context, messages);
  for (const layer of layers) context.drawImage(layer, 0, 0);
  const run = shownRuns.value[index]!;
  const seconds = (run.session.frame.value.ms / 1000).toFixed(2);
  return { title: `${seconds} s · ${captionOf(run)}`, canvas, lines: [] };
}

/** Copies a path whose coordinates are those of the canvas. */
function drawPath(context: CanvasRenderingContext2D, path: SVGPathElement): void {
  const { stroke, strokeOpacity } = getComputedStyle(path);
  context.save();
  context.strokeStyle = stroke;
  context.globalAlpha = Number(strokeOpacity);
  context.lineWidth = devicePixelRatio;
  context.stroke(new Path2D(path.getAttribute('d')!));
  context.restore();
}

function pictureOf(parts: readonly PicturePart[], looks: readonly NodeLook[]): HTMLCanvasElement {
  const scale = Math.ceil(devicePixelRatio);
  const gap = 20 * scale;
  const canvas = document.createElement('canvas');
  canvas.width = parts.reduce((sum, part) => sum + part.canvas.width + gap, gap);
  const answers = answerLines.value;
  const legendY = Math.max(...parts.map((part) => part.canvas.height)) + 3.3 * gap;
  canvas.height = legendY + (2.2 + answers.length) * gap;
  const context = canvas.getContext('2d')!;
  context.fillStyle = colour('panel');
  context.fillRect(0, 0, canvas.width, canvas.height);
  const write = (text: string, size: number, tone: string, x: number, y: number, room?: number) => {
    context.fillStyle = colour(tone);
    context.font = `${size * scale}px system-ui, sans-serif`;
    context.fillText(text, x, y, room ?? canvas.width - x - gap);
  };

  let left = gap;
  for (const { canvas: part, lines, title } of parts) {
    context.drawImage(part, left, 2 * gap);
    write(title, 14, 'text', left, 1.3 * gap, part.width);
    let x = left;
    for (const line of lines) {
      write(`— ${line.label}`, 12, line.colour, x, part.height + 2.6 * gap);
      x += context.measureText(`— ${line.label}`).width + gap;
    }
    left += part.width + gap;
  }
  left = gap;
  for (const look of looks) {
    const size = 12 * scale;
    context.save();
    context.translate(left, legendY - size);
    drawShape(context, look, size);
    context.restore();
    write(look.label, 12, 'text', left + 1.4 * size, legendY);
    left += 1.4 * size + context.measureText(look.label).width + gap;
  }
  for (const [i, line] of answers.entries())
    write(line, 15, 'text', gap, legendY + (1.4 + i) * gap);
  write(currentLink(), 11, 'quiet', gap, canvas.height - 0.8 * gap);
  return canvas;
}

function download(blob: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}
