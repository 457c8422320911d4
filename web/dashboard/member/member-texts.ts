import type { MemberDetails } from '../../../src/agent/client/messages.ts';

type Member = MemberDetails['member'];
type ProbeResult = NonNullable<Member['probe']>['path'];

interface MemberTexts {
  readonly unknown: (name: string) => string;
  readonly list: string;
  readonly since: (time: string) => string;
  readonly evict: string;
  readonly evictAsk: (name: string) => string;
  readonly timeline: string;
  readonly services: string;
  readonly details: string;
  readonly events: string;
  readonly noEvents: string;
  readonly state: string;
  readonly noState: string;
  readonly address: string;
  readonly rtt: string;
  readonly probe: string;
  readonly paths: Readonly<Record<ProbeResult, string>>;
  readonly streams: string;
  readonly reachable: Readonly<Record<Member['streams'], string>>;
  /** For a member that is not alive. */
  readonly before: (known: string) => string;
  readonly started: string;
  readonly instance: string;
  readonly incarnation: string;
  readonly tag: string;
}

const en: MemberTexts = {
  unknown: (name) => `This agent doesn't know of a member named ${name}.`,
  list: 'All members',
  since: (time) => `for ${time}`,
  evict: 'Evict',
  evictAsk: (name) => `All members will remove ${name}, and its process will stop.`,
  timeline: 'Status as seen by each member',
  services: 'Services',
  details: 'Details',
  events: 'Events',
  noEvents: 'This agent has recorded no events for this member.',
  state: 'State',
  noState: "This member hasn't written any state.",
  address: 'Address',
  rtt: 'Round trip',
  probe: 'Last probe',
  paths: {
    direct: 'answered',
    indirect: 'answered through another member',
    stream: 'answered over TCP',
    silence: 'no reply',
    refused: 'connection refused',
    gone: 'another instance answered',
  },
  streams: 'Reachable over TCP',
  reachable: { yes: 'yes', no: 'no', unknown: 'unknown' },
  before: (known) => `last known: ${known}`,
  started: 'Started',
  instance: 'Instance',
  incarnation: 'Incarnation',
  tag: 'Tag',
};

const zh: MemberTexts = {
  unknown: (name) => `本代理不知道成员 ${name}。`,
  list: '所有成员',
  since: (time) => `已持续 ${time}`,
  evict: '移除',
  evictAsk: (name) => `所有成员都会移除 ${name}，它的进程会停止。`,
  timeline: '各成员看到的状态',
  services: '服务',
  details: '详情',
  events: '事件',
  noEvents: '本代理没有记录到该成员的事件。',
  state: '状态数据',
  noState: '该成员没有写入状态数据。',
  address: '地址',
  rtt: '往返时间',
  probe: '最近一次探测',
  paths: {
    direct: '有回应',
    indirect: '经另一成员有回应',
    stream: '经 TCP 有回应',
    silence: '没有回应',
    refused: '连接被拒绝',
    gone: '另一个实例作了回应',
  },
  streams: 'TCP 可达',
  reachable: { yes: '是', no: '否', unknown: '未知' },
  before: (known) => `最后已知：${known}`,
  started: '启动时间',
  instance: '实例',
  incarnation: '状态版本号',
  tag: '标签',
};

export const MEMBER_TEXTS = { en, zh };
