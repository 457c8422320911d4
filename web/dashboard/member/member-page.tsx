import type { ComponentChildren, JSX } from 'preact';
import { chinese } from '../../../src/agent/client/explanation/chinese.ts';
import { shownStatus } from '../../../src/agent/client/shown-status.ts';
import { english } from '../../../src/agent/client/explanation/english.ts';
import { explainSuspicion } from '../../../src/agent/client/explanation/explain-suspicion.ts';
import type { ListedEntry, MemberDetails } from '../../../src/agent/client/messages.ts';
import {
  instancesIn,
  SERVICE_PREFIX,
  type ServiceInstance,
} from '../../../src/features/services/instance.ts';
import { durationText, timeText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { access, client, info, members, ownName, shownNow } from '../agent/live-cluster.ts';
import { useAnswer, usePolledAnswer } from '../agent/use-answer.ts';
import { ConfirmedAction } from '../confirmed-action.tsx';
import { historyText } from '../events/event-texts.ts';
import { withOwnName } from '../events/with-own-name.ts';
import { compare } from '../natural-order.ts';
import { Problem } from '../problem.tsx';
import { Prose } from '../prose.tsx';
import { MemberInstances } from '../services/member-instances.tsx';
import { StatusLabel } from '../status-mark.tsx';
import { hasDeparted } from '../status.ts';
import { useBounded } from '../use-bounded.tsx';
import { EntryTable } from './entry-table.tsx';
import { MEMBER_TEXTS } from './member-texts.ts';
import { RoundTrips } from './round-trips.tsx';
import { StatusTimeline } from './status-timeline.tsx';

export function MemberPage({ name }: { name: string }): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  if (members.value.has(name)) return <KnownMember name={name} />;
  return (
    <main tabIndex={-1}>
      {members.value.size > 0 && (
        <p class="panel">
          {texts.unknown(name)} <a href="#/overview">{texts.list}</a>
        </p>
      )}
    </main>
  );
}

function KnownMember({ name }: { name: string }): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  const { value, problem } = useAnswer(
    async () => readMember(name),
    [members.value.get(name), info.value],
  );
  const { value: views = [] } = usePolledAnswer(async () => client.views(name), VIEWS_REFRESH_MS);
  if (value === undefined)
    return (
      <main tabIndex={-1}>
        <Problem error={problem} />
      </main>
    );
  const { member, recordedBy, entries, instances } = value;
  const history = value.history.map(withOwnName);
  const explanation = { ...textsOf(EXPLANATIONS), time: timeText };
  const why = explainSuspicion({ ...value, history, views }, shownNow(), explanation);
  return (
    <main tabIndex={-1} class="member">
      <Title member={member} />
      <Panel title={texts.timeline}>
        <StatusTimeline self={ownName()} recordedBy={recordedBy} history={history} views={views} />
        <ul class="why">
          {why.map((sentence) => (
            <li key={sentence}>
              <Prose text={sentence} quoted={[member, history, recordedBy, views]} />
            </li>
          ))}
        </ul>
      </Panel>
      {instances.length > 0 && (
        <Panel title={texts.services}>
          <MemberInstances member={member} instances={instances} />
        </Panel>
      )}
      <Panel title={texts.details}>
        <Facts member={member} />
      </Panel>
      {member.probe !== undefined && member.status === 'alive' && (
        <Panel title={texts.rtt}>
          <RoundTrips probe={member.probe} />
        </Panel>
      )}
      <EventsPanel history={history} />
      <StatePanel entries={entries} />
    </main>
  );
}

function StatePanel({ entries }: { entries: readonly ListedEntry[] }): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  const [shown, more] = useBounded(entries.toSorted((a, b) => compare(a.key, b.key)));
  return (
    <Panel title={texts.state}>
      {shown.length === 0 ? <p class="quiet">{texts.noState}</p> : <EntryTable entries={shown} />}
      {more}
    </Panel>
  );
}

function EventsPanel({ history }: Pick<MemberDetails, 'history'>): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  const [shown, more] = useBounded(history.toReversed());
  return (
    <Panel title={texts.events}>
      {history.length === 0 && <p class="quiet">{texts.noEvents}</p>}
      <ol class="history">
        {shown.map((entry, i) => (
          <li key={history.length - i}>
            <time class="quiet">{timeText(entry.at)}</time> <bdi>{historyText(entry)}</bdi>
          </li>
        ))}
      </ol>
      {more}
    </Panel>
  );
}

function Title({ member }: { member: MemberDetails['member'] }): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  const { name, since, status } = member;
  return (
    <div class="row">
      <h2 class="member-name">
        <bdi>{name}</bdi>
      </h2>
      {shownStatus(member) === 'unsound' && <StatusLabel status="unsound" />}
      <StatusLabel status={status} />
      {since !== null && <span class="quiet">{texts.since(durationText(shownNow() - since))}</span>}
      {access.value.role === 'admin' && canBeEvicted(member) && (
        <ConfirmedAction
          isDangerous
          label={texts.evict}
          consequence={texts.evictAsk(name)}
          send={async () => client.evict(name)}
        />
      )}
    </div>
  );
}

function canBeEvicted({ name, status }: MemberDetails['member']): boolean {
  return status !== 'evicted' && status !== 'left' && name !== info.value?.name;
}

/** Other views change without an event here. Each refresh asks up to 20 members. */
const VIEWS_REFRESH_MS = 3000;
const EXPLANATIONS = { en: english, zh: chinese };

async function readMember(name: string) {
  const [details, entries] = await Promise.all([
    client.member(name),
    client.entries({ member: name }),
  ]);
  return {
    ...details,
    entries: entries.filter(({ key }) => !key.startsWith(SERVICE_PREFIX)),
    instances: await instancesOf(details.member, entries),
  };
}

/** Decodes the member's own state, to avoid listing every instance in the cluster. */
async function instancesOf(
  member: MemberDetails['member'],
  entries: readonly ListedEntry[],
): Promise<ServiceInstance[]> {
  if (hasDeparted(member)) return [];
  // Whether an unsound member's instances are used depends on the other instances.
  if (shownStatus(member) === 'unsound')
    return (await client.services({ partial: true })).filter((each) => each.member === member.name);
  const offered = entries
    .filter(({ key }) => key.startsWith(SERVICE_PREFIX))
    .flatMap(
      ({ key, value }) => instancesIn(key.slice(SERVICE_PREFIX.length), member, value) ?? [],
    );
  if (member.status !== 'dead') return offered;
  return offered.map((each) => ({ ...each, isHealthy: false, why: 'its member is dead' }));
}

function Panel(props: { title: string; children: ComponentChildren }): JSX.Element {
  return (
    <section class="panel">
      <h3>{props.title}</h3>
      {props.children}
    </section>
  );
}

function Facts({ member }: { member: MemberDetails['member'] }): JSX.Element {
  const texts = textsOf(MEMBER_TEXTS);
  const { address, nodeId, start, status, counter, streams, rttMs, probe, tags } = member;
  const reachable = texts.reachable[streams];
  const facts: [string, string][] = [
    [texts.address, address],
    [texts.rtt, rttMs === null ? '–' : durationText(rttMs)],
    [
      texts.probe,
      probe === undefined
        ? '–'
        : `${timeText(probe.at)}: ${texts.paths[probe.path]}, ${durationText(probe.tookMs)}`,
    ],
    [texts.streams, status === 'alive' ? reachable : texts.before(reachable)],
    [texts.started, timeText(start)],
    [texts.instance, nodeId],
    [texts.incarnation, String(counter)],
    ...Object.entries(tags).map(([key, value]): [string, string] => [`${texts.tag} ${key}`, value]),
  ];
  return (
    <dl class="facts">
      {facts.map(([title, text]) => (
        <div key={title}>
          <dt class="quiet">{title}</dt>
          <dd>
            <bdi>{text}</bdi>
          </dd>
        </div>
      ))}
    </dl>
  );
}
