import type { JSX } from 'preact';
import type { HistoryEntry, RecordedView } from '../../../src/cluster/events/history-entry.ts';
import { durationText, timeText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { shownNow, staleSince } from '../agent/live-cluster.ts';
import { statusText } from '../status-mark.tsx';
import { accuserSpans, spansOf, statusSpans, type StatusSpan } from './status-spans.ts';
import { STATUSES } from '../status.ts';

const TEXTS = {
  en: {
    label: 'Status over time. The event list shows the same times.',
    self: 'This agent',
    here: (name: string) => `At ${name}`,
    unreachable: 'could not reach it',
    others: 'These members could not reach it:',
    ago: (time: string) => `${time} ago`,
    now: 'now',
    unknown: 'no record',
  },
  zh: {
    label: '状态随时间的变化。事件列表中有相同的时间。',
    self: '本代理',
    here: (name: string) => `在 ${name} 看来`,
    unreachable: '连不上它',
    others: '这些成员连不上它：',
    ago: (time: string) => `${time}前`,
    now: '现在',
    unknown: '没有记录',
  },
};

/** The status as each member saw it. Below are further members that could not reach it. */
export function StatusTimeline(props: {
  self: string;
  recordedBy: string | undefined;
  history: readonly HistoryEntry[];
  views: readonly RecordedView[];
}): JSX.Element | null {
  const { self, recordedBy, history } = props;
  const now = shownNow();
  const isStale = staleSince.value !== undefined;
  const views = props.views.filter((view) => view.from !== recordedBy);
  const texts = textsOf(TEXTS);
  const own = statusSpans(history, now);
  const starts = views.map(({ changes }) => changes[0]?.at ?? now);
  const from = Math.max(Math.min(own[0]?.from ?? now, ...starts), now - WINDOW_MS);
  if (from >= now) return null;
  const known = new Set([recordedBy ?? self, ...views.map((view) => view.from)]);
  const others = accuserSpans(history, now).filter(({ accuser, spans }) => {
    return !known.has(accuser) && spans.some(({ to }) => to > from);
  });
  const spans = [
    ...own,
    ...views.flatMap(({ changes }) => spansOf(changes, now)),
    ...others.flatMap((other) => other.spans),
  ];
  const frame = { from, to: now };
  return (
    <div class="timeline" role="img" aria-label={texts.label}>
      <TimelineRow
        name={recordedBy === undefined ? texts.self : texts.here(recordedBy)}
        spans={own}
        textOf={statusText}
        {...frame}
      />
      {views.map((view) => (
        <TimelineRow
          key={view.from}
          name={texts.here(view.from)}
          spans={spansOf(view.changes, now)}
          textOf={statusText}
          {...frame}
        />
      ))}
      {others.length > 0 && <span class="timeline-title quiet">{texts.others}</span>}
      {others.slice(0, ROWS_MAX).map(({ accuser, spans }) => (
        <TimelineRow
          key={accuser}
          name={accuser}
          spans={spans}
          textOf={() => texts.unreachable}
          {...frame}
        />
      ))}
      <span />
      <span class="timeline-ends quiet">
        <span>{isStale ? timeText(from) : texts.ago(durationText(now - from))}</span>
        <span>{isStale ? timeText(now) : texts.now}</span>
      </span>
      <Legend spans={spans.filter(({ to }) => to > from)} />
    </div>
  );
}

function Legend({ spans }: { spans: readonly StatusSpan[] }): JSX.Element {
  const shown = STATUSES.filter((status) => spans.some((span) => span.status === status));
  return (
    <div class="row timeline-legend">
      {shown.map((status) => (
        <span key={status}>
          <span class="timeline-bar">
            <span class={status} />
          </span>
          {statusText(status)}
        </span>
      ))}
      <span>
        <span class="timeline-bar" />
        {textsOf(TEXTS).unknown}
      </span>
    </div>
  );
}

function TimelineRow(props: {
  name: string;
  spans: readonly StatusSpan[];
  from: number;
  to: number;
  textOf: (status: StatusSpan['status']) => string;
}): JSX.Element {
  const { name, spans, textOf } = props;
  const length = props.to - props.from;
  const percent = (at: number): number => (100 * Math.max(0, at - props.from)) / length;
  return (
    <>
      <bdi class="timeline-name" title={name}>
        {name}
      </bdi>
      <span class="timeline-bar">
        {spans
          .filter(({ to }) => to > props.from)
          .map(({ status, from, to }) => (
            <span
              key={from}
              class={status}
              title={`${textOf(status)}: ${timeText(from)}, ${durationText(to - from)}`}
              style={{ left: `${percent(from)}%`, width: `${percent(to) - percent(from)}%` }}
            />
          ))}
      </span>
    </>
  );
}

/** Older suspicions are in the list of events. */
const WINDOW_MS = 3_600_000;
/** Many members can suspect one at the same time. */
const ROWS_MAX = 12;
