import type { Opinion, OpinionSpan, Timeline } from '../../scenario/timeline.ts';
import { fit, padEnd, padStart, widthOf, wrap } from '../../../cli/text/width.ts';
import type { SimTexts } from './english.ts';

const SIGNS: Readonly<Record<Opinion, string>> = {
  unknown: ' ',
  alive: '.',
  unsound: '!',
  left: '-',
  suspect: '?',
  dead: 'X',
  down: '#',
};
/** If several opinions fall into one column, the last of these is shown. */
const ORDER = Object.keys(SIGNS) as Opinion[];

/** `--json` has all. */
const ALARMS_SHOWN = 20;

const COLUMNS = 60;
const NAMES_COLUMNS = 16;
const LINE_COLUMNS = 80;

/** One line for all viewers with the same opinions; time runs from left to right. */
export function timelineText({ member, spans, untilMs }: Timeline, texts: SimTexts): string {
  const byViewer = Map.groupBy(spans, ({ viewer }) => viewer);
  const byLine = Map.groupBy(byViewer.keys(), (viewer) => lineOf(byViewer.get(viewer)!, untilMs));
  const rows = Array.from(
    byLine,
    ([line, viewers]) => `${padEnd(namesText(viewers, texts), NAMES_COLUMNS)}|${line}|`,
  );
  const end = texts.seconds(`${untilMs / 1000}`);
  const axis = `${' '.repeat(NAMES_COLUMNS + 1)}0${padStart(end, COLUMNS - 1)}`;
  const { unsound, ...usual } = texts.opinions;
  const legend = Object.entries(usual).map(([opinion, name]) => {
    const sign = SIGNS[opinion as Opinion];
    return `${sign === ' ' ? texts.show.blank : sign} ${name}`;
  });
  // The first line of the legend is full.
  const hasUnsound = spans.some(({ opinion }) => opinion === 'unsound');
  return `${texts.show.title(member)}

${rows.join('\n')}
${axis}

${legend.join('   ')}${hasUnsound ? `\n${SIGNS.unsound} ${unsound}` : ''}
`;
}

/** Faults, and the first nodes that suspected the member or declared it dead, by time. */
export function causesText(
  { alarms, member }: Timeline,
  faults: readonly { readonly atMs: number; readonly text: string }[],
  { run, show }: SimTexts,
): string {
  const shown = alarms.slice(0, ALARMS_SHOWN).map(({ atMs, opinion, path, viewer }) => ({
    atMs,
    text: opinion === 'dead' ? show.dead(viewer, member) : show.suspected(viewer, member, path),
  }));
  const lines = [...faults, ...shown]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => {
      const time = `${(atMs / 1000).toFixed(1).padStart(7)} s  `;
      const indent = ' '.repeat(time.length);
      return `${time}${wrap(text, LINE_COLUMNS - time.length).join(`\n${indent}`)}\n`;
    });
  const more = alarms.length - shown.length;
  return `${lines.join('')}${more > 0 ? `\n${run.moreViolations(more)}\n` : ''}`;
}

function lineOf(spans: readonly OpinionSpan[], untilMs: number): string {
  return Array.from({ length: COLUMNS }, (_, column) => {
    const fromMs = (column * untilMs) / COLUMNS;
    const toMs = ((column + 1) * untilMs) / COLUMNS;
    const present = spans.filter((span) => span.fromMs < toMs && span.toMs > fromMs);
    const ranks = present.map(({ opinion }) => ORDER.indexOf(opinion));
    return SIGNS[ORDER[Math.max(...ranks)]!];
  }).join('');
}

/** `n0 and 17 more` */
function namesText([first = '', ...others]: readonly string[], { show }: SimTexts): string {
  const more = others.length === 0 ? '' : show.more(others.length);
  const room = NAMES_COLUMNS - 1 - widthOf(more);
  return `${widthOf(first) > room ? `${fit(first, room - 1)}…` : first}${more}`;
}
