/** Files of the shown run. */
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { theoryCurve } from '../../src/lab/playground/theory.ts';
import { language } from '../shared/language.ts';
import { drawShape } from '../shared/node-sprites.ts';
import { colour } from '../shared/theme.ts';
import { currentLink } from './address.ts';
import { curveTimes, expectedAt, knownAt } from './curve-points.ts';
import { curveLines } from './curve.tsx';
import { legendOf } from './node-looks.ts';
import { settings, shownRuns, type ShownRun } from './playground.ts';
import { answerLines } from './survey.ts';

export async function downloadScenario({ session }: ShownRun): Promise<void> {
  const text = JSON.stringify(await session.scenarioFile(), null, 2);
  download(new Blob([`${text}\n`], { type: 'application/json' }), 'hearsay-scenario.json');
}

/** Number of nodes that know over time, in each run and in theory. */
export function downloadCurve(): void {
  const runs = shownRuns.value;
  const theory = theoryCurve(settings.value);
  const names = runs.map((run) => run.settings.preset);
  const rows = curveTimes().map((ms) => [
    Number((ms / 1000).toFixed(4)),
    ...runs.map((run) => knownAt(run, ms)),
    ...(theory === undefined ? [] : [expectedAt(theory, ms).toFixed(1)]),
  ]);
  const head = ['seconds', ...names, ...(theory === undefined ? [] : ['theory'])];
  const text = [head, ...rows].map((cells) => `${cells.join(',')}\n`).join('');
  download(new Blob([text], { type: 'text/csv' }), 'hearsay-curve.csv');
}

/** The pictures and curves of the page, with the answer and the link. */
export async function downloadPicture(): Promise<void> {
  const parts = [...document.querySelectorAll<HTMLCanvasElement>('.stage .drawing canvas')];
  const scale = Math.ceil(devicePixelRatio);
  const gap = 20 * scale;
  const canvas = document.createElement('canvas');
  canvas.width = parts.reduce((sum, { width }) => sum + width + gap, gap);
  const answers = answerLines.value;
  const legendY = Math.max(...parts.map(({ height }) => height)) + 3.3 * gap;
  canvas.height = legendY + (2.2 + answers.length) * gap;
  const context = canvas.getContext('2d')!;
  context.fillStyle = colour('panel');
  context.fillRect(0, 0, canvas.width, canvas.height);
  const write = (text: string, size: number, colourName: string, x: number, y: number): void => {
    context.fillStyle = colour(colourName);
    context.font = `${size * scale}px system-ui, sans-serif`;
    context.fillText(text, x, y, canvas.width - x - gap);
  };

  let left = gap;
  for (const [i, part] of parts.entries()) {
    context.drawImage(part, left, 2 * gap);
    const run = shownRuns.value[i];
    const title = part.closest('section')?.querySelector('h2')?.textContent ?? '';
    const label = run === undefined ? title : PRESETS[run.settings.preset].title;
    write(label, 14, 'text', left, 1.3 * gap);
    if (run === undefined) {
      let x = left;
      for (const line of curveLines()) {
        write(`— ${line.label}`, 12, line.colour, x, part.height + 2.6 * gap);
        x += context.measureText(`— ${line.label}`).width + gap;
      }
    }
    left += part.width + gap;
  }
  left = gap;
  for (const look of legendOf(settings.value.question, language.value)) {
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
  const blob = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
  if (blob !== null) download(blob, 'hearsay.png');
}

function download(blob: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(blob);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 1000);
}
