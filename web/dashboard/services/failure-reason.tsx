import type { JSX } from 'preact';
import { UNCHECKED } from '../../../src/features/services/instance.ts';
import { language } from '../../shared/language.ts';

/** Says why an instance fails. The message of an application's error stays as it is. */
export function FailureReason({ why = '' }: { why: string | undefined }): JSX.Element {
  const known = language.value === 'zh' && CHINESE.find(([pattern]) => pattern.test(why));
  return known ? <span>{why.replace(...known)}</span> : <bdi lang="en">{why}</bdi>;
}

/** Members send their reasons as English text. */
const CHINESE: readonly (readonly [RegExp, string])[] = [
  [new RegExp(`^${UNCHECKED}$`), '尚未通过健康检查'],
  [/^HTTP status (\d+)$/, 'HTTP 状态码 $1'],
  [/^no result within (\d+) ms$/, '$1 毫秒内没有结果'],
  [/^the check returned (\w+)$/, '检查返回了 $1'],
  [/^the check threw$/, '检查抛出了异常'],
  [/^the handler threw$/, '处理函数抛出了异常'],
  [/^the call timed out after running for (\d+) ms$/, '调用运行 $1 毫秒后超时'],
  [/^its member is dead$/, '所在的成员已死亡'],
  [/^its member is unsound$/, '所在的成员不稳定'],
  [/^(?:fetch failed: )?connect ECONNREFUSED (\S+)$/, '$1 拒绝连接'],
];
