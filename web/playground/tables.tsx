import type { JSX } from 'preact';
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { flightMsMax } from '../../src/lab/playground/packet-log.ts';
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { isCloseUp, sceneIn } from '../../src/lab/playground/settings.ts';
import { textsOf } from '../shared/language.ts';
import { closeOnEscape, OpenedPacket } from './opened-packet.tsx';
import { settings, shownRuns, viewer, type ShownRun } from './playground.ts';
import { fieldsOf, RowTable } from './row-table.tsx';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    title: (name: string) => `Members as ${name} sees them`,
    hint: 'Click another node to see its table, or a packet to see its contents.',
    down: 'This node is down, so it has no table.',
    each: 'State of each node',
    about: 'How each node sees n5',
    opinions: { name: 'observer', status: 'sees n5 as', heartbeat: "n5's heartbeat" },
    first: 'First few nodes',
    packet: 'Click a packet to see its contents.',
    isDown: 'down',
  },
  zh: {
    title: (name: string) => `${name} 眼中的成员`,
    hint: '点击其他节点可查看它的成员表，点击数据包可查看其内容。',
    down: '它已停机，没有成员表。',
    each: '各节点的现状',
    about: '各节点眼中的 n5',
    opinions: { name: '观察者', status: '认为 n5', heartbeat: 'n5 的心跳' },
    first: '前几个节点',
    packet: '点击数据包可查看其内容。',
    isDown: '已停机',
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

/** The member table of the chosen node, or a row for each node if the run is about other things. */
export function Tables(): JSX.Element | null {
  const texts = textsOf(TEXTS);
  const isClose = isCloseUp(settings.value);
  const scene = sceneIn(settings.value)?.name;
  const hasMembers = scene === undefined || scene === 'strangers' || scene === 'broken-link';
  if (hasMembers && !isClose) return null;
  const Table = hasMembers ? MemberTable : ReadingTable;
  const each = scene === 'heartbeats' ? texts.about : texts.each;
  const title = hasMembers ? texts.title(`n${viewer.value}`) : isClose ? each : texts.first;
  return (
    <section class="panel tables" aria-label={title} tabIndex={0} onKeyDown={closeOnEscape}>
      <OpenedPacket />
      <h2>{title}</h2>
      {shownRuns.value.map((run, i) => (
        <Table key={i} run={run} />
      ))}
      {isClose && <p class="quiet">{hasMembers ? texts.hint : texts.packet}</p>}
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

function ReadingTable({ run }: { readonly run: ShownRun }): JSX.Element {
  const { earlier = [], readings = [], values } = run.session.frame.value;
  const down = { [fieldsOf(readings)[0] ?? 'status']: textsOf(TEXTS).isDown };
  const rows = readings.map((row, node) => ({
    name: `n${node}`,
    ...(values[node] === NodeState.Down ? down : row),
  }));
  const marks = readings.map((row, node) => JSON.stringify(row) !== JSON.stringify(earlier[node]));
  const headings = run.settings.scene?.name === 'heartbeats' ? textsOf(TEXTS).opinions : undefined;
  return (
    <RowTable run={run} caption={captionOf(run)} headings={headings} rows={rows} marks={marks} />
  );
}

function captionOf(run: ShownRun): string | undefined {
  return shownRuns.value.length > 1 ? runTitle(run) : undefined;
}
