/** The cluster as the agent sees it, kept up to date by its events. */
import { batch, signal } from '@preact/signals';
import { HearsayClient } from '../../../src/agent/client/hearsay-client.ts';
import type { AgentEvent, Access } from '../../../src/agent/client/messages.ts';
import type { AgentInfo } from '../../../src/agent/client/agent-info.ts';
import type { Disconnected } from '../../../src/agent/client/agent-connection.ts';
import type { HearsayError } from '../../../src/core/index.ts';
import type { NamedHistoryEntry } from '../../../src/cluster/events/history-entry.ts';
import { textsOf } from '../../shared/language.ts';
import { token } from '../../shared/token.ts';
import { applyEvents, membersByName } from './member-changes.ts';
import type { ArrivedEvent, MembersByName } from './member-changes.ts';
import { addSample, hasChart } from './samples.ts';

export type Connection =
  | { readonly state: 'connecting' | 'live' }
  /** The agent is not in a cluster, or does not answer. The page tries again. */
  | { readonly state: 'joining' | 'lost' }
  /** The agent has said that it ends. */
  | { readonly state: 'ended'; readonly event: ClosedEvent }
  /** The agent requires a token, or has refused it. */
  | { readonly state: 'refused'; readonly problem?: Error };

type ClosedEvent = Extract<AgentEvent, { readonly type: 'closed' }>;

export const hasToken = token !== undefined;
export const client = new HearsayClient({ token });
export const connection = signal<Connection>({ state: 'connecting' });
/** The program that runs the demo adds `isDemo`. */
export const access = signal<Access & { readonly isDemo?: boolean }>({
  role: 'none',
  mayImpair: false,
});
/** Undefined before the first answer. */
export const info = signal<AgentInfo | undefined>(undefined);
export const members = signal<MembersByName>(new Map());
/** Recorded events of members from before this page was connected, oldest first. */
export const history = signal<readonly NamedHistoryEntry[]>([]);
/** Events since then, oldest first. */
export const events = signal<readonly ArrivedEvent[]>([]);

/** True if `events` has changes of the state and the map. They can be many. */
export const showsData = signal(false);
let stream = new AbortController();

/** Name of the agent for people. That of a guest is random, and no list of members shows it. */
export function ownName(): string {
  const { isGuest, name = '' } = info.value ?? {};
  return isGuest ? textsOf({ en: 'this dashboard', zh: '本仪表板' }) : name;
}

/** Connects again, with or without changes of the state and the map. */
export function showData(isShown: boolean): void {
  showsData.value = isShown;
  stream.abort();
}

/** Follows the agent until the page is closed, and connects again after each interruption. */
export async function followAgent(): Promise<void> {
  setInterval(() => void refresh(), REFRESH_MS);
  const first = setInterval(() => (hasChart() ? clearInterval(first) : void refresh()), FIRST_MS);
  while (connection.value.state !== 'refused') {
    try {
      await connect();
    } catch (error) {
      const problem = error as HearsayError;
      connection.value =
        problem.code === 'NO_ACCESS' ? { state: 'refused', problem } : { state: 'lost' };
    }
    if (!stream.signal.aborted) await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}

/** Resolves if the agent gives no events now. */
async function connect(): Promise<void> {
  stream = new AbortController();
  access.value = await client.access();
  if (access.value.role === 'none') {
    connection.value = { state: 'refused' };
    return;
  }
  const report = await client.info();
  setInfo(report);
  if (report.phase === 'running') {
    const options = { data: showsData.value, signal: stream.signal };
    for await (const event of client.liveEvents(options)) receive(event);
  } else {
    connection.value = { state: 'joining' };
  }
}

/** Reads what events do not report: counters, and from time to time the round trips. */
async function refresh(): Promise<void> {
  const { state } = connection.value;
  if (state !== 'live' && state !== 'lost') return;
  try {
    const report = await client.info();
    setInfo(report);
    // A calm cluster sends no event that would show that the connection is back.
    if (report.phase === 'running') connection.value = { state: 'live' };
    if (document.hidden) return; // A hidden tab only collects samples for the charts.
    if (Date.now() - membersReadAt > members.value.size * MS_PER_MEMBER) await readMembers();
  } catch {
    // The stream of events reports a lost connection.
  }
}

async function readMembers(): Promise<void> {
  membersReadAt = Date.now();
  const first = eventCount;
  const listed = await client.members(true);
  flush();
  // These events can be newer than the answer.
  const newer = events.value.filter(({ id }) => id > first);
  members.value = applyEvents(membersByName(listed), newer);
}

let membersReadAt = 0;
const waiting: ArrivedEvent[] = [];
let eventCount = 0;

function receive(event: AgentEvent | Disconnected): void {
  if (event.type === 'disconnected') {
    if (connection.value.state !== 'ended') connection.value = { state: 'lost' };
    return;
  }
  if (event.type === 'closed') connection.value = { state: 'ended', event };
  else if (connection.value.state !== 'live') connection.value = { state: 'live' };
  if (event.type === 'snapshot') {
    membersReadAt = Date.now();
    flush();
    batch(() => {
      setInfo(event.info);
      members.value = membersByName(event.members);
      events.value = []; // They are in the history now.
    });
    void readHistory();
    return;
  }
  if (waiting.length === 0) setTimeout(flush, DRAW_MS + members.value.size * DRAW_MS_PER_MEMBER);
  waiting.push({ id: ++eventCount, at: Date.now(), event: withoutValue(event) });
}

/** Values can be large, and the page shows only the key. */
function withoutValue(event: ArrivedEvent['event']): ArrivedEvent['event'] {
  if (event.type !== 'state-changed' && event.type !== 'map-changed') return event;
  const { value: _value, base64: _base64, ...rest } = event;
  return rest;
}

async function readHistory(): Promise<void> {
  try {
    history.value = await client.history();
  } catch {
    // The stream of events reports a lost connection.
  }
}

function setInfo(report: AgentInfo): void {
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

const RETRY_MS = 1000;
const REFRESH_MS = 5000;
/** Interval of the first samples, so that the charts begin soon. */
const FIRST_MS = 1000;
/** A long list costs the agent more, so it is read less often: 1,000 members every 20 s. */
const MS_PER_MEMBER = 20;
/** Time to collect events. It looks immediate. */
const DRAW_MS = 30;
/** A large picture takes longer to draw: with 1,000 members, ten times a second. */
const DRAW_MS_PER_MEMBER = 0.07;
/** Some minutes of a busy cluster. */
const EVENTS_MAX = 2000;
