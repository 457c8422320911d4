import type { JSX } from 'preact';
import { NodeState } from '../../src/lab/playground/node-history.ts';
import { flightMsMax } from '../../src/lab/playground/packet-log.ts';
import { PRESETS } from '../../src/lab/playground/presets.ts';
import { textsOf } from '../shared/language.ts';
import { shownRuns, viewer, type ShownRun } from './playground.ts';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    title: (name: string) => `Member table of ${name}`,
    hint: 'Click another node to see its table.',
    down: 'It is down, so it has no table.',
    name: 'name',
    status: 'status',
    incarnation: 'incarnation',
    heartbeat: 'heartbeat',
    epoch: 'epoch',
    alive: 'alive',
    suspect: 'suspect',
    dead: 'dead',
    left: 'left',
    evicted: 'evicted',
  },
  zh: {
    title: (name: string) => `${name} 的成员表`,
    hint: '点击其他节点可查看它的成员表。',
    down: '它已停机，没有成员表。',
    name: '名称',
    status: '状态',
    incarnation: '版本',
    heartbeat: '心跳',
    epoch: '纪元',
    alive: '在线',
    suspect: '被怀疑',
    dead: '已死亡',
    left: '已离开',
    evicted: '已移除',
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
    <section class="panel tables" aria-label={title} tabIndex={0}>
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
  const rows = (closeUp?.table ?? []).toSorted(
    (a, b) => a.name.length - b.name.length || a.name.localeCompare(b.name),
  );
  // About two seconds in slow motion. The first list is no change.
  const freshMs = Math.max(1, ms - 2 * flightMsMax(run.settings));
  return (
    <table>
      {shownRuns.value.length > 1 && <caption>{runTitle(run)}</caption>}
      <thead>
        <tr>
          <th>{texts.name}</th>
          <th>{texts.status}</th>
          <th>{texts[COUNTER_OF[PRESETS[run.settings.preset].members.design]]}</th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ changedMs, counter, name, status }) => (
          <tr key={name} class={changedMs > freshMs ? 'changed' : ''}>
            <td>{name}</td>
            <td class={`is-${status}`}>{texts[status]}</td>
            <td>{counter}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
