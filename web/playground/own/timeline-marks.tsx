import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { printable } from '../../../src/core/printable.ts';
import { secondsOf } from '../../../src/lab/own/own-file.ts';
import type { OwnRecording } from '../../../src/lab/own/own-recording.ts';
import { STORY_TEXTS } from '../../../src/lab/own/story-texts.ts';
import type { ScenarioFault } from '../../../src/sim/scenario/scenario.ts';
import { textsOf } from '../../shared/language.ts';
import { useSize } from '../../shared/use-size.ts';
import { LabelPlaces } from '../label-places.ts';
import { showMoment } from './own-state.ts';
import { OWN_TEXTS } from './own-texts.ts';

interface Mark {
  readonly atMs: number;
  readonly label: string;
  readonly detail?: string;
  readonly kind?: 'is-fails' | 'is-suspect';
}

/** More rows of labels would cover the picture on a phone. */
const LANES = [0, 1, 2];
/** In CSS pixels. */
const LANE_HEIGHT = 20;
const LETTER_WIDTH = 7;

/** Faults and findings above the time slider. A mark with no room for its label keeps a tooltip. */
export function TimelineMarks({ run }: { readonly run: OwnRecording }): JSX.Element {
  const place = useRef<HTMLDivElement>(null);
  const { width } = useSize(place);
  const places = new LabelPlaces({ width, height: Infinity }, []);
  const marks = marksOf(run).map((mark) => {
    const x = (width * mark.atMs) / (run.endMs || 1);
    // A Chinese character is as wide as two letters.
    const room = LETTER_WIDTH * (mark.label.replaceAll(/[^ -~]/g, '..').length + 1);
    const centres = LANES.flatMap((lane) =>
      [x + room / 2, x - room / 2].map((centre) => [centre, (lane + 0.5) * LANE_HEIGHT] as const),
    );
    return { ...mark, x, box: places.take(room, centres) };
  });
  const height = Math.max(0, ...marks.map(({ box }) => (box?.y ?? 0) + LANE_HEIGHT * 0.75));
  return (
    <div class="timeline-marks" ref={place} style={{ height: `${height}px` }}>
      {marks
        .toSorted((a, b) => a.atMs - b.atMs)
        .map(({ atMs, box, detail, kind, label, x }, i) => (
          <div
            key={i}
            class={kind}
            title={printable(textsOf(STORY_TEXTS).at(secondsOf(atMs), detail ?? label))}
          >
            <span style={{ left: `${x}px`, height: `${(box?.y ?? 0) + LANE_HEIGHT / 2}px` }} />
            {box && (
              <button
                style={{ left: `${box.x}px`, bottom: `${box.y}px`, width: `${box.width}px` }}
                onClick={() => showMoment({ atMs })}
              >
                {label}
              </button>
            )}
          </div>
        ))}
    </div>
  );
}

/** Findings come first, so they always get a label. */
function marksOf(run: OwnRecording): Mark[] {
  const texts = textsOf(OWN_TEXTS);
  const failedMs = run.failedCheck?.atMs ?? (run.flaw && run.endMs);
  return [
    ...(failedMs === undefined
      ? []
      : [{ atMs: failedMs, label: texts.failed, kind: 'is-fails' } as const]),
    ...run.warnings.map(({ atMs }): Mark => ({ atMs, label: texts.warning, kind: 'is-suspect' })),
    ...run.faults.map((fault) => ({
      atMs: fault.atMs,
      label: faultLabel(fault),
      detail: textsOf(STORY_TEXTS).fault(fault),
    })),
  ];
}

export function faultLabel(fault: ScenarioFault): string {
  const name = textsOf(OWN_TEXTS).faults[fault.type] ?? fault.type;
  return printable(`${subjectOf(fault)} ${name}`.trim());
}

function subjectOf(fault: ScenarioFault): string {
  if ('pairs' in fault) return fault.pairs[0]?.join('–') ?? '';
  if ('groups' in fault && fault.groups[0]?.length === 1) return fault.groups[0][0]!;
  if ('loss' in fault) return `${Math.round(100 * fault.loss)}%`;
  if ('fraction' in fault) return `${Math.round(100 * fault.fraction)}%`;
  return ('node' in fault && fault.node) || '';
}
