import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { timeText } from '../shared/format.ts';
import { textsOf } from '../shared/language.ts';
import { shownStatus } from '../../src/agent/client/shown-status.ts';
import { PageHeader } from '../shared/page-header.tsx';
import {
  access,
  connection,
  events,
  hasToken,
  info,
  seesNobody,
  staleSince,
} from './agent/live-cluster.ts';
import type { Connection } from './agent/live-cluster.ts';
import './dashboard.css';
import { DemoPanel } from './demo/demo-panel.tsx';
import { eventText } from './events/event-texts.ts';
import { EventsPage } from './events/events-page.tsx';
import { LocksPage } from './locks/locks-page.tsx';
import { ServicesPage } from './services/services-page.tsx';
import { MapPage } from './map/map-page.tsx';
import { MemberPage } from './member/member-page.tsx';
import { OverviewPage } from './overview/overview-page.tsx';
import { route, type Route } from './route.ts';
import { SettingsPage } from './settings/settings-page.tsx';
import { SignIn } from './sign-in.tsx';
import { statusText } from './status-mark.tsx';
import { TracesPage } from './traces/traces-page.tsx';
import { TrafficPage } from './traffic/traffic-page.tsx';
import { printable } from '../../src/core/printable.ts';

const TEXTS = {
  en: {
    overview: 'Overview',
    events: 'Events',
    traces: 'Traces',
    map: 'Map',
    services: 'Services',
    locks: 'Locks',
    traffic: 'Traffic',
    settings: 'Settings',
    playground: 'Playground',
    connecting: 'Connecting to the agent…',
    joining: 'This agent is not in a cluster yet. You can add seeds under Settings.',
    deserted: 'No members are running, as far as this dashboard can see.',
    ended: (what: string) => `This agent ${what}.`,
    lost: 'The agent is not responding. Reconnecting…',
    stale: (time: string) => `This page is out of date: it shows the state at ${time}.`,
  },
  zh: {
    overview: '概览',
    events: '事件',
    traces: '追踪',
    map: '映射',
    services: '服务',
    locks: '锁',
    traffic: '流量',
    settings: '设置',
    playground: '模拟',
    connecting: '正在连接代理……',
    joining: '本代理还没有加入集群。可以在设置中添加种子节点。',
    deserted: '本仪表板看不到任何正在运行的成员。',
    ended: (what: string) => `本代理${what}。`,
    lost: '代理没有回应，正在重新连接……',
    stale: (time: string) => `本页已过时，显示的是 ${time} 的状态。`,
  },
};

export function App(): JSX.Element {
  const name = info.value?.isGuest ? info.value.cluster : info.value?.name;
  const { value } = connection;
  const since = staleSince.value;
  useEffect(() => void (document.title = printable(name ?? 'hearsay')), [name]);
  return (
    <>
      <PageHeader title={name === undefined ? 'hearsay' : `hearsay: ${name}`}>
        {info.value !== undefined && <Navigation />}
      </PageHeader>
      <p role="status" class={since === undefined ? 'notice' : 'notice stale'}>
        {noticeText(value)}
        {since !== undefined && info.value !== undefined && (
          <>
            {' '}
            <strong>{textsOf(TEXTS).stale(timeText(since))}</strong>
          </>
        )}
      </p>
      <Announcement />
      {access.value.isDemo === true && info.value === undefined && value.state === 'lost' && (
        <main>
          <DemoPanel />
        </main>
      )}
      {value.state === 'refused' ? (
        <SignIn problem={value.problem} />
      ) : (
        value.state !== 'connecting' && info.value !== undefined && <Page route={route.value} />
      )}
    </>
  );
}

function noticeText(value: Connection): string {
  const texts = textsOf(TEXTS);
  if (value.state === 'ended') return texts.ended(eventText(value.event));
  if (value.state === 'live') return seesNobody.value ? texts.deserted : '';
  return value.state === 'refused' ? '' : texts[value.state];
}

/** Tells a screen reader about the latest change of a status. */
function Announcement(): JSX.Element {
  const last = events.value.findLast(({ event }) => ANNOUNCED.has(event.type))?.event;
  const text =
    last === undefined || !('member' in last)
      ? ''
      : `${last.member.name}: ${statusText(shownStatus(last.member))}`;
  return (
    <p class="spoken" aria-live="polite">
      {text}
    </p>
  );
}

const ANNOUNCED: ReadonlySet<string> = new Set([
  'member-joined',
  'member-rejoined',
  'member-refuted',
  'member-failed',
  'member-left',
]);

function Navigation(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { page } = route.value;
  const hasSettings = hasToken || access.value.role !== 'read';
  return (
    <nav>
      {PAGES.filter((name) => name !== 'settings' || hasSettings).map((name) => (
        <a key={name} href={`#/${name}`} aria-current={page === name ? 'page' : undefined}>
          {texts[name]}
        </a>
      ))}
      <a href="playground/">{texts.playground}</a>
    </nav>
  );
}

const PAGES = [
  'overview',
  'events',
  'traces',
  'map',
  'services',
  'locks',
  'traffic',
  'settings',
] as const;

function Page({ route }: { route: Route }): JSX.Element {
  const isFirst = useRef(true);
  useEffect(() => {
    // The clicked link can be gone, and a screen reader should begin with the new page.
    if (!isFirst.current) {
      document.querySelector('main')?.focus({ preventScroll: true });
      scrollTo(0, 0);
    }
    isFirst.current = false;
  }, [route]);
  switch (route.page) {
    case 'overview':
      return <OverviewPage />;
    case 'member':
      return <MemberPage key={route.name} name={route.name} />;
    case 'events':
      return <EventsPage />;
    case 'traces':
      return <TracesPage linked={route.event} />;
    case 'map':
      return <MapPage />;
    case 'services':
      return <ServicesPage />;
    case 'locks':
      return <LocksPage />;
    case 'traffic':
      return <TrafficPage />;
    case 'settings':
      return <SettingsPage />;
  }
}
