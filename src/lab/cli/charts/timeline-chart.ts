import type { Opinion, Timeline } from '../../scenario/timeline.ts';
import type { SimTexts } from '../text/english.ts';
import type { Chart } from './chart.ts';
import { STATUS_COLOURS } from './status-colours.ts';

interface FaultMark {
  readonly atMs: number;
  readonly text: string;
}

/** A row for each viewer, coloured by its opinion of the member. */
export function timelineChart(
  { member, spans, untilMs }: Timeline,
  faults: readonly FaultMark[],
  texts: SimTexts,
): Chart {
  const opinions = (Object.keys(COLOURS) as Opinion[]).filter((name) =>
    spans.some(({ opinion }) => opinion === name),
  );
  const seconds = spans.map(({ fromMs, toMs, opinion, viewer }) => ({
    viewer,
    opinion: texts.opinions[opinion],
    from: fromMs / 1000,
    to: toMs / 1000,
  }));
  const viewers = new Set(spans.map(({ viewer }) => viewer)).size;
  const step = Math.min(16, Math.max(2, HEIGHT_MAX / viewers));
  return {
    title: texts.show.title(member),
    caption: texts.show.chart.caption,
    spec: {
      width: 640,
      height: { step },
      layer: [
        {
          data: { values: seconds },
          mark: { type: 'bar', height: { band: step < 8 ? 1 : 0.8 } },
          encoding: {
            y: {
              field: 'viewer',
              type: 'nominal',
              sort: null,
              title: texts.show.chart.viewer,
              axis: { labelOverlap: true },
            },
            x: {
              field: 'from',
              type: 'quantitative',
              title: texts.show.chart.seconds,
              scale: { nice: false },
            },
            x2: { field: 'to' },
            color: {
              field: 'opinion',
              type: 'nominal',
              title: member,
              scale: {
                domain: opinions.map((name) => texts.opinions[name]),
                range: opinions.map((name) => COLOURS[name]),
              },
            },
          },
        },
        ...faultLayers(faults, untilMs),
      ],
    },
  };
}

/** Dashed lines with their texts. A text without room is left out. */
function faultLayers(faults: readonly FaultMark[], untilMs: number): object[] {
  const marks = Array.from(
    Map.groupBy(faults, ({ atMs }) => atMs),
    ([atMs, together]) => ({
      at: atMs / 1000,
      text: together.map(({ text }) => text).join(', '),
    }),
  );
  let last = -Infinity;
  const labelled = marks.filter(({ at }) => {
    const hasRoom = at - last >= (untilMs / 1000) * ROOM;
    if (hasRoom) last = at;
    return hasRoom;
  });
  const at = { field: 'at', type: 'quantitative' };
  const text = { type: 'text', align: 'left', angle: -50, dy: -6, limit: 200 };
  return [
    {
      data: { values: marks },
      mark: { type: 'rule', color: 'currentColor', strokeDash: [4, 3] },
      encoding: { x: at },
    },
    {
      data: { values: labelled },
      mark: { ...text, color: 'currentColor' },
      encoding: { x: at, y: { value: 0 }, text: { field: 'text' } },
    },
  ];
}

/** Share of the width that a text needs on a phone. */
const ROOM = 0.06;
/** Pixels. */
const HEIGHT_MAX = 1200;

const COLOURS: Readonly<Record<Opinion, string>> = {
  unknown: STATUS_COLOURS.unknown.light,
  alive: STATUS_COLOURS.alive.light,
  // Elsewhere a shape tells it from `suspect`. A bar has none, so it is paler.
  unsound: `${STATUS_COLOURS.suspect.dark}80`,
  suspect: STATUS_COLOURS.suspect.light,
  dead: STATUS_COLOURS.dead.light,
  left: STATUS_COLOURS.left.light,
  down: 'currentColor',
};
