import type { JSX } from 'preact';
import type { Trace } from '../../../src/features/topics/api/trace.ts';
import { durationText, numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { memberHref } from '../route.ts';
import { useBounded } from '../use-bounded.tsx';
import { flattenTrace, reachOf, type TraceRow } from './flatten-trace.ts';

const TEXTS = {
  en: {
    reached: (members: string, time: string) => `Reached ${members} other members within ${time}.`,
    unrooted: (members: string, time: string) =>
      `Reached ${members} members within ${time} of the first delivery. The publisher didn't ` +
      'report when it sent the event.',
    late: (members: string) => `Joined later: ${members}.`,
    silent: (names: string) => `No report from: ${names}`,
    published: 'published it',
    from: 'Member',
    after: 'Latency',
    scale: (time: string) => `Delivery time, 0 to ${time}`,
    paths: { eager: 'pushed', retransmit: 'retransmitted', fetch: 'fetched', replay: 'replayed' },
  },
  zh: {
    reached: (members: string, time: string) => `在 ${time}内到达其他 ${members} 个成员。`,
    unrooted: (members: string, time: string) =>
      `在首次送达后的 ${time}内到达 ${members} 个成员。发布者没有报告发送时间。`,
    late: (members: string) => `之后加入：${members}。`,
    silent: (names: string) => `没有报告：${names}`,
    published: '发布者',
    from: '成员',
    after: '用时',
    scale: (time: string) => `到达用时，0 至 ${time}`,
    paths: { eager: '收到推送', retransmit: '收到重发', fetch: '主动获取', replay: '收到补发' },
  },
};

/** Members below the one that sent them the event, with the time of its arrival as a bar. */
export function TraceTree({ trace }: { trace: Trace }): JSX.Element {
  const texts = textsOf(TEXTS);
  const rows = flattenTrace(trace);
  const { members, late, lastMs } = reachOf(rows);
  const hasPublisher = trace.roots.some(({ path }) => path === undefined);
  const reached = hasPublisher ? texts.reached : texts.unrooted;
  const [shown, moreRows] = useBounded(rows);
  const [silent, moreSilent] = useBounded(trace.silent, NAMES_SHOWN);
  return (
    <section class="panel">
      <h2>
        <bdi>{trace.topic}</bdi>
      </h2>
      <p>
        {reached(numberText(members), durationText(lastMs))}{' '}
        {late > 0 && texts.late(numberText(late))}
      </p>
      {trace.silent.length > 0 && (
        <p class="quiet">
          {texts.silent(silent.join(', '))} {moreSilent}
        </p>
      )}
      <table class="trace">
        <thead>
          <tr>
            <th>{texts.from}</th>
            <th>{texts.after}</th>
            <th class="quiet">{texts.scale(durationText(lastMs))}</th>
          </tr>
        </thead>
        <tbody>
          {shown.map((row) => (
            <TreeRow key={row.node.member} row={row} lastMs={lastMs} />
          ))}
        </tbody>
      </table>
      {moreRows}
    </section>
  );
}

function TreeRow({ row, lastMs }: { row: TraceRow; lastMs: number }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { node, depth } = row;
  const { member, path, atMs } = node;
  return (
    <tr>
      <td style={{ paddingLeft: `${Math.min(depth, DEPTH_MAX) * 1.2}rem` }}>
        {depth > 0 && <span aria-hidden="true">└ </span>}
        <a href={memberHref(member)}>
          <bdi>{member}</bdi>
        </a>{' '}
        <span class="quiet">{path === undefined ? texts.published : texts.paths[path]}</span>
      </td>
      <td>{durationText(atMs)}</td>
      <td class="trace-bar" aria-hidden="true">
        <span
          style={{ width: `${lastMs === 0 ? 0 : 100 * Math.min(1, Math.max(0, atMs) / lastMs)}%` }}
        />
      </td>
    </tr>
  );
}

/** About two lines. */
const NAMES_SHOWN = 20;
/** Deeper rows stay at this indent, so that they fit a phone. */
const DEPTH_MAX = 8;
