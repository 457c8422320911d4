/** Words of packets and member tables. A system's own names, such as PFAIL, are not translated. */

export interface Wording {
  readonly design: string;
  readonly language: 'en' | 'zh';
}

type Words = Readonly<Record<string, readonly [en: string, zh: string]>>;

const FIELDS = {
  name: ['name', '名称'],
  key: ['key', '键'],
  value: ['value', '值'],
  version: ['version', '版本'],
  held: ["sender's version", '发送方现有版本'],
  status: ['status', '状态'],
  incarnation: ['incarnation', '版本'],
  heartbeat: ['heartbeat', '心跳'],
  generation: ['generation', '启动代次'],
  epoch: ['epoch', '纪元'],
  currentEpoch: ['currentEpoch', '当前纪元'],
  configEpoch: ['configEpoch', '配置纪元'],
  role: ['role', '角色'],
  replicaOf: ['replica of', '所属主节点'],
  owner: ['slot owner', '槽位所有者'],
  slots: ['slots', '槽位'],
  from: ['by', '报告者'],
  seq: ['sequence number', '序号'],
  target: ['node to probe', '探测目标'],
  failure: ['probe result', '探测结果'],
  outcome: ['answer', '答复'],
  checksum: ['checksum', '校验和'],
  hashes: ['number of hashes', '哈希数量'],
  height: ['ledger height', '账本高度'],
  wantsReply: ['reply requested', '要求回复'],
  entryCount: ["sender's entry count", '发送方的条目数'],
  symbols: ['coded symbols', '编码符号数'],
  omitted: ['entries not shown here', '未列出的条目数'],
  term: ['term', '任期'],
  isVote: ['vote requested', '请求投票'],
  yes: ['agrees', '同意'],
  step: ['step', '操作'],
  lock: ['lock', '锁'],
  token: ['token', '令牌'],
  useful: ['the update was new', '此前未收到该更新'],
  members: ['live members', '在线成员数'],
  keys: ['keys', '键数'],
  merged: ['gossip: value', 'Gossip：值'],
  decided: ['quorum: lock', '多数派：锁'],
  verdict: ['sees n0 as', 'n0 状态'],
  slotOwner: ['slot owner', '槽归属'],
  crossings: ['cross-zone messages', '跨区消息数'],
  interval: ['last interval in seconds', '最近的间隔（秒）'],
  health: ["n0's service", 'n0 的服务'],
} as const satisfies Words;
export type Field = keyof typeof FIELDS;
export type Row = { readonly [F in Field]?: string | number | boolean | undefined };

/** Stands for a value that a node does not have. */
export const NOTHING = '–';

const TERMS: Words = {
  alive: ['alive', '在线'],
  suspect: ['suspect', '被怀疑'],
  dead: ['dead', '已死亡'],
  left: ['left', '已离开'],
  evicted: ['evicted', '已移除'],
  removed: ['removed', '已移除'],
  joining: ['joining', '正在加入'],
  leaving: ['leaving', '正在离开'],
  master: ['master', '主节点'],
  replica: ['replica', '从节点'],
  silence: ['no reply', '无响应'],
  refused: ['refused', '连接被拒绝'],
  gone: ['gone', '进程已不存在'],
  welcome: ['welcome', '允许加入'],
  'name-taken': ['name is taken', '名称已被占用'],
  acquire: ['acquire', '申请'],
  release: ['release', '释放'],
  granted: ['granted', '已授予'],
  busy: ['busy', '已被占用'],
  reported: ['reported', '已上报'],
  waits: ['waiting', '等待'],
  tries: ['trying', '尝试'],
  holds: ['holding', '持有'],
  passes: ['healthy', '正常'],
  fails: ['failing', '故障'],
  true: ['yes', '是'],
  false: ['no', '否'],
  none: ['none', '无'],
  push: ['push', '推送'],
  pull: ['pull', '拉取'],
  'push-pull': ['push-pull', '推拉'],
  reply: ['reply', '回复'],
  feedback: ['feedback', '反馈'],
  other: ['other updates', '其他消息'],
  table: ['table', '成员表'],
  'table + pull': ['table + pull', '成员表 + 拉取'],
};

const OWN_TERMS: Readonly<Record<string, Words>> = {
  'redis-cluster': { alive: ['ok', '正常'], suspect: ['PFAIL', 'PFAIL'], dead: ['FAIL', 'FAIL'] },
  cassandra: { alive: ['UP', 'UP'], dead: ['DOWN', 'DOWN'] },
};

export function fieldName(field: Field, { language }: Wording): string {
  return FIELDS[field][language === 'en' ? 0 : 1];
}

/** The system's own name of a status, if it has one. */
export function ownTermOf(status: string, { design, language }: Wording): string | undefined {
  return OWN_TERMS[design]?.[status]?.[language === 'en' ? 0 : 1];
}

/** Translates a status, a type of message or another fixed word. Other values stay as they are. */
export function termOf(value: string | number | boolean, { design, language }: Wording): string {
  const text = String(value);
  return (OWN_TERMS[design]?.[text] ?? TERMS[text])?.[language === 'en' ? 0 : 1] ?? text;
}
