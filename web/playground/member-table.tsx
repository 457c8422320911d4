import type { JSX } from 'preact';
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { RECORD } from '../../src/lab/playground/packet-content.ts';
import { flightMsMax } from '../../src/lab/playground/packet-log.ts';
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { textsOf } from '../shared/language.ts';
import { closeOnEscape, OpenedPacket } from './opened-packet.tsx';
import { shownRuns, viewer, type ShownRun } from './playground.ts';
import { RowTable } from './row-table.tsx';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    title: (name: string) => `Member table of ${name}`,
    hint: 'Click another node to see its table, or a packet to see its content.',
    down: 'It is down, so it has no table.',
    records: 'Table of each node',
    example: 'Key and values are examples. The simulation decides who has which version.',
    isDown: 'down',
    isPaused: 'paused',
  },
  zh: {
    title: (name: string) => `${name} 的成员表`,
    hint: '点击其他节点可查看它的成员表，点击数据包可查看其内容。',
    down: '它已停机，没有成员表。',
    records: '各节点的数据表',
    example: '传播的消息是一次更新。键和值只是示例，各节点持有哪个版本则来自模拟。',
    isDown: '已停机',
    isPaused: '已暂停',
  },
};

/** What each design counts for a member. */
const COUNTER_OF = {
  hearsay: 'incarnation',
  serf: 'incarnation',
  cassandra: 'heartbeat',
  fabric: 'heartbeat',
  heartbeat: 'heartbeat',
  'redis-cluster': 'epoch',
} as const;

/** What the chosen node believes at the shown moment, in each run. */
export function MemberTables(): JSX.Element {
  const texts = textsOf(TEXTS);
  const title = texts.title(`n${viewer.value}`);
  return (
    <section class="panel tables" aria-label={title} tabIndex={0} onKeyDown={closeOnEscape}>
      <OpenedPacket />
      <h2>{title}</h2>
      {shownRuns.value.map((run, i) => (
        <MemberTable key={i} run={run} />
      ))}
      <p class="quiet">{texts.hint}</p>
    </section>
  );
}

function MemberTable({ run }: { readonly run: ShownRun }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { closeUp, ms, values } = run.session.frame.value;
  if (values[viewer.value] === NodeState.Down) return <p>{texts.down}</p>;
  const table = closeUp?.table ?? [];
  const field = COUNTER_OF[PRESETS[run.settings.preset].members.design];
  // About two seconds in slow motion. The first list is no change.
  const freshMs = Math.max(1, ms - 2 * flightMsMax(run.settings));
  return (
    <RowTable
      run={run}
      caption={captionOf(run)}
      rows={table.map(({ counter, name, status }) => ({ name, status, [field]: counter }))}
      marks={table.map(({ changedMs }) => changedMs > freshMs)}
    />
  );
}

/** The version of the record that each node has at the shown moment, in each run. */
export function RecordTables(): JSX.Element {
  const texts = textsOf(TEXTS);
  return (
    <section class="tables" aria-label={texts.records} tabIndex={0}>
      <OpenedPacket />
      <h2>{texts.records}</h2>
      {shownRuns.value.map((run, i) => (
        <RecordTable key={i} run={run} />
      ))}
      <p class="quiet">{texts.example}</p>
    </section>
  );
}

function RecordTable({ run }: { readonly run: ShownRun }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { closeUp, question, values } = run.session.frame.value;
  // The frame can still be that of the run before.
  const states = question === 'news' && closeUp !== undefined ? [...values] : [];
  const records = {
    [NodeState.Unaware]: RECORD.old,
    [NodeState.Informed]: RECORD.new,
    [NodeState.Paused]: { key: '', value: texts.isPaused, version: '' },
    [NodeState.Down]: { key: '', value: texts.isDown, version: '' },
  };
  const rows = states.map((state, node) => ({ name: `n${node}`, ...records[state as NodeState] }));
  const marks = rows.map(({ version }) => version === RECORD.new.version);
  return <RowTable run={run} caption={captionOf(run)} rows={rows} marks={marks} />;
}

function captionOf(run: ShownRun): string | undefined {
  return shownRuns.value.length > 1 ? runTitle(run) : undefined;
}
