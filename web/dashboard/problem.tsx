import type { JSX } from 'preact';
import { HearsayError, type ErrorCode } from '../../src/core/index.ts';
import { textsOf } from '../shared/language.ts';
import { EnglishDetail } from './english-detail.tsx';

/** Says why a request failed. The English detail from the agent follows a translated summary. */
export function Problem({ error }: { error: Error | undefined }): JSX.Element | null {
  if (error === undefined) return null;
  const summary = error instanceof HearsayError ? CHINESE[error.code] : undefined;
  return (
    <div role="alert" class="problem">
      {textsOf({ en: '', zh: summary ?? '请求失败。' })}
      <EnglishDetail text={error.message} />
    </div>
  );
}

/** Errors that a request of the dashboard can cause. */
const CHINESE: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_OPTION: '输入缺失、有误或超出范围。请检查输入。',
  TAGS_TOO_LARGE: '标签过大。请缩短或删除标签。',
  NAME_TAKEN: '已有存活的成员使用这个名称。请换一个名称。',
  WRONG_CLUSTER: '种子节点属于另一个集群。请检查地址和集群名称。',
  WRONG_KEY: '种子节点使用另一个密钥。请检查密钥。',
  BAD_SECRET: '密钥必须是 base64 编码的 32 字节。请用 hearsay keygen 生成。',
  BAD_KEY: '密钥未知、正在使用，或数量已达上限。',
  STREAM_BLOCKED: '种子节点回应 UDP，但不回应 TCP。请为两种协议开放端口。',
  JOIN_TIMEOUT: '没有种子节点及时回应。请检查地址和网络。',
  NO_ANSWER: '没有节点及时回应。请重试。',
  ABORTED: '操作已中止。',
  PORT_IN_USE: '另一个进程正在监听这个地址。',
  ADDRESS_UNAVAILABLE: '地址不可用。请检查地址。',
  NOT_LOOPBACK: '没有密钥的节点默认只能监听回环地址。',
  NOT_RUNNING: '本节点不在集群中。请先加入集群。',
  EVICTED: '管理员已驱逐本节点。',
  FAILED: '代理出错。请查看它的日志。',
  NO_SUCH_MEMBER: '本节点没有这个成员的记录。',
  NO_AGENT: '代理没有回应。请检查它是否在运行。',
  NO_ACCESS: '没有权限。请检查令牌及其角色。',
  TOO_MANY_REQUESTS: '请求过多。请稍后重试。',
  DATA_DIR_UNUSABLE: '无法读写数据目录。请检查磁盘和权限。',
  NO_SUCH_KEY: '这个键没有值。',
  KEY_UNUSABLE: '键必须是 1 到 256 字节的文本。',
  VALUE_UNUSABLE: '值不是有效的 JSON，或其中的数字会失真。请修正它；文本请用双引号括起来。',
  VALUE_TOO_LARGE: '值超出大小限制。',
  DATA_FULL: '状态、共享映射或写入队列已满。',
  QUERY_TOO_LARGE: '查询或其回答超出大小限制。',
  TOO_MANY_QUERIES: '未完成的查询过多。请稍后重试。',
  VIEW_INCOMPLETE: '守护进程刚刚启动，或可能与集群失联，因此还不知道有哪些实例。',
  NO_SUCH_TRACE: '本节点最近没有收到这个被追踪的事件。',
  BAD_TOPIC: '主题必须是 1 到 128 字节的文本。',
  EVENT_TOO_LARGE: '事件超出大小限制。',
  QUEUE_FULL: '发送队列已满。请稍后重试。',
};
