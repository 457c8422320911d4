/** The cluster as the agent sees it, kept up to date by its events. */
import { batch, computed, signal } from '@preact/signals';
import { HearsayClient } from '../../../src/agent/client/hearsay-client.ts';
import type { AgentEvent, Access } from '../../../src/agent/client/messages.ts';
import type { AgentInfo } from '../../../src/agent/client/agent-info.ts';
import type { HearsayError } from '../../../src/core/index.ts';
import { isLive } from '../../../src/membership/api/member.ts';
import { textsOf } from '../../shared/language.ts';
import { token } from '../../shared/token.ts';
import { agentNow, setAgentClock } from './agent-clock.ts';
import { Heartbeat } from './heartbeat.ts';
import { applyEvents, membersByName } from './member-changes.ts';
import type { ArrivedEvent, MembersByName } from './member-changes.ts';
import { pastEvents, type PastEvent } from './past-events.ts';
import { addSample, hasChart } from './samples.ts';
import { Streams } from './streams.ts';

export type Connection =
  | { readonly state: 'connecting' | 'live' }
  /** The agent is not in a cluster. */
  | { readonly state: 'joining' }
  /** The agent last answered at this time, in ms since 1970. The page keeps trying. */
  | { readonly state: 'lost'; readonly at: number }
  /** The agent has said that it ends. */
  | { readonly state: 'ended'; readonly at: number; readonly event: ClosedEvent }
  /** The agent requires a token, or has refused it. */
  | { readonly state: 'refused'; readonly problem?: Error };

type ClosedEvent = Extract<AgentEvent, { readonly type: 'closed' }>;
type Snapshot = Extract<AgentEvent, { readonly type: 'snapshot' }>;

export const hasToken = token !== undefined;
export const heartbeat = new Heartbeat();
export const streams = new Streams(heartbeat);
export const client = clientWith(() => {});
/** For the heartbeat, which must not wait forever on a connection that the network has dropped. */
const impatientClient = new HearsayClient({
  token,
  fetch: async (url, options) =>
    fetch(url, { ...options, signal: AbortSignal.timeout(CHECK_MS_MAX) }),
});
export const connection = signal<Connection>({ state: 'connecting' });
/** The time of the last known state, in ms since 1970; undefined while the page is current. */
export const staleSince = computed(() =>
  'at' in connection.value ? connection.value.at : undefined,
);
/** Counts how often the page has stopped being stale. */
export const recoveries = signal(0);
/** The program that runs the demo adds `isDemo`. */
export const access = signal<Access & { readonly isDemo?: boolean }>({
  role: 'none',
  mayImpair: false,
});
/** Undefined before the first answer. */
export const info = signal<AgentInfo | undefined>(undefined);
export const members = signal<MembersByName>(new Map());
/** True if the agent is a guest, and no member is live. */
export const seesNobody = computed(
  () => info.value?.isGuest === true && !members.value.values().some(isLive),
);
/** Events before the latest snapshot, oldest first. Undefined before the first answer. */
export const history = signal<readonly PastEvent[] | undefined>(undefined);
/** Events since then, oldest first. */
export const events = signal<readonly ArrivedEvent[]>([]);

/** True if `events` has changes of the state and the map. They can be many. */
export const showsData = signal(false);

/** Returns a client that reports each successful response, before its body has arrived. */
export function clientWith(onAnswer: () => void): HearsayClient {
  return new HearsayClient({
    token,
    async fetch(url, options) {
      const response = await fetch(url, options);
      if (!response.ok) return response;
      heartbeat.handleAnswer();
      onAnswer();
      return response;
    },
  });
}

/** Name of the agent for people. That of a guest is random, and no list of members shows it. */
export function ownName(): string {
  const { isGuest, name = '' } = info.value ?? {};
  return isGuest ? textsOf({ en: 'this dashboard', zh: '本仪表板' }) : name;
}

/** The time that ages count up to. It stands still while the page is stale. */
export function shownNow(): number {
  return staleSince.value ?? agentNow();
}

/** Connects again, with or without changes of the state and the map. */
export function showData(isShown: boolean): void {
  showsData.value = isShown;
  streams.restart();
}

/** Follows the agent until the page is closed, and connects again after each interruption. */
export async function followAgent(): Promise<void> {
  heartbeat.start({
    check: checkAgent,
    onDelay() {
      // The check may be waiting for a connection, because of other windows' streams.
      if (connection.value.state === 'live') streams.pause();
    },
    onSilence(at) {
      if (staleSince.value === undefined) connection.value = { state: 'lost', at };
    },
  });
  await heartbeat.next();
  await streams.keep(followEvents);
}

async function followEvents(signal: AbortSignal): Promise<void> {
  if (info.value?.phase !== 'running') return;
  for await (const event of client.liveEvents({ data: showsData.value, signal })) {
    // The stream reconnects by itself, and the heartbeat tells whether the agent is gone.
    if (event.type === 'disconnected') continue;
    if (event.type !== 'snapshot') receive(event);
    // To an agent that is still joining, every member would seem to be new.
    else if (event.info.phase !== 'running') return;
    else await applySnapshot(event);
  }
}

/** Reads what events don't report: the token's role, the counters and the round trips. */
async function checkAgent(): Promise<void> {
  await readAccess();
  const report = await impatientClient.info();
  setAgentClock(report.now);
  const { state } = connection.value;
  const isDue = !hasChart() || performance.now() - infoReadAt > REFRESH_MS;
  if (isDue || state !== 'live') setInfo(report);
  if (report.phase !== 'running') {
    // An agent that leaves ends its stream with the reason.
    if (report.phase !== 'joining' && (state === 'live' || state === 'ended')) return;
    if (state !== 'joining') members.value = new Map();
    streams.close();
    setCurrent('joining');
  } else if (state === 'live') {
    // A hidden tab only collects samples for the charts.
    if (!isDue || document.hidden) return;
    if (performance.now() - membersReadAt > members.value.size * MS_PER_MEMBER)
      readMembers().catch(() => {}); // The next refresh tries again.
  }
}

/** Rejects, and stops following the agent, if it wants another token. */
async function readAccess(): Promise<void> {
  const refuse = (problem?: Error): never => {
    heartbeat.stop();
    connection.value = { state: 'refused', ...(problem && { problem }) };
    throw new Error('the agent refuses this page');
  };
  const granted = await impatientClient.access().catch((error: HearsayError) => {
    if (error.code === 'NO_ACCESS') refuse(error);
    throw error;
  });
  if (JSON.stringify(granted) !== JSON.stringify(access.value)) access.value = granted;
  if (granted.role === 'none') refuse();
}

function setCurrent(state: 'live' | 'joining'): void {
  if (connection.value.state === state || connection.value.state === 'refused') return;
  heartbeat.handleAnswer();
  batch(() => {
    if (staleSince.value !== undefined) recoveries.value++;
    connection.value = { state };
  });
}

async function readMembers(): Promise<void> {
  membersReadAt = performance.now();
  const first = eventCount;
  const listed = await client.members(true);
  flush();
  // These events can be newer than the answer.
  const newer = events.value.filter(({ id }) => id > first);
  members.value = applyEvents(membersByName(listed), newer);
}

let infoReadAt = 0;
let membersReadAt = 0;
const waiting: ArrivedEvent[] = [];
let eventCount = 0;
/** The instance of the agent whose events are listed. */
let eventsFrom: AgentInfo['nodeId'] = null;

async function applySnapshot(snapshot: Snapshot): Promise<void> {
  membersReadAt = performance.now();
  setAgentClock(snapshot.info.now);
  flush();
  batch(() => {
    setInfo(snapshot.info);
    members.value = membersByName(snapshot.members);
    setCurrent('live');
  });
  const recorded = await impatientClient.history();
  const isSame = snapshot.info.nodeId === eventsFrom;
  const shown = isSame ? [...(history.value ?? []), ...events.value] : [];
  eventsFrom = snapshot.info.nodeId;
  batch(() => {
    history.value = pastEvents(snapshot.info.now, recorded, shown).slice(-EVENTS_MAX);
    events.value = [];
  });
}

function receive(event: ArrivedEvent['event']): void {
  if (event.type === 'closed') connection.value = { state: 'ended', at: agentNow(), event };
  if (waiting.length === 0) setTimeout(flush, DRAW_MS + members.value.size * DRAW_MS_PER_MEMBER);
  waiting.push({ id: ++eventCount, at: agentNow(), event: withoutValue(event) });
}

/** Values can be large, and the page shows only the key. */
function withoutValue(event: ArrivedEvent['event']): ArrivedEvent['event'] {
  if (event.type !== 'state-changed' && event.type !== 'map-changed') return event;
  const { value: _value, base64: _base64, ...rest } = event;
  return rest;
}

function setInfo(report: AgentInfo): void {
  infoReadAt = performance.now();
  info.value = report;
  addSample(report, (hasChart() ? REFRESH_MS : FIRST_MS) / 2);
}

/** Applies all waiting events at once, so that many events draw the page once. */
function flush(): void {
  const arrived = waiting.splice(0);
  if (arrived.length === 0) return;
  batch(() => {
    members.value = applyEvents(members.value, arrived);
    events.value = [...events.value, ...arrived].slice(-EVENTS_MAX);
  });
}

/** Enough for a slow network. */
const CHECK_MS_MAX = 10_000;
/** Every fifth beat. Pages repeat their requests whenever `info` changes. */
const REFRESH_MS = 4500;
/** The first samples are taken at every beat, so that the charts begin soon. */
const FIRST_MS = 1000;
/** A long list costs the agent more, so it is read less often: 1,000 members every 20 s. */
const MS_PER_MEMBER = 20;
/** Time to collect events. It looks immediate. */
const DRAW_MS = 30;
/** A large picture takes longer to draw: with 1,000 members, ten times a second. */
const DRAW_MS_PER_MEMBER = 0.07;
/** Some minutes of a busy cluster. */
const EVENTS_MAX = 2000;
