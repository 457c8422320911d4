/** Sentences about the troubles of a skill, and about members that haven't reported their calls. */
import { chineseUnits, wholeDurationText as time } from '../../../core/quantity-text.ts';
import { counted, countText, is, nameText, reasonText } from '../status/phrases.ts';
import type { SkillTrouble, Unanswered } from './call-report.ts';

type Language = keyof typeof TEXTS;
type Trouble<T> = Extract<SkillTrouble, { readonly type: T }>;
type Waits = Trouble<'backlog' | 'no-instance'>;

/** Contains no control characters. */
export function troubleText(skill: string, trouble: SkillTrouble, language: Language): string {
  return TEXTS[language][trouble.type](quoted(skill), trouble as never);
}

/** @param namesMax further members are only counted */
export function unansweredText(
  { count, names, why }: Unanswered,
  language: Language,
  namesMax = 3,
): string {
  const shown = names.slice(0, namesMax).map(nameText);
  return TEXTS[language][why](count, [...shown, ...(count > shown.length ? ['…'] : [])].join(', '));
}

function quoted(skill: string): string {
  return `"${nameText(skill)}"`;
}

const english = {
  hung: (skill: string, { hung, member, others, slots }: Trouble<'hung'>): string =>
    `${skill} has lost ${countText(hung)} of ${counted(slots, 'slot')} to handlers that ` +
    `are still running after their timeout, on ${nameText(member)}` +
    `${others > 0 ? ` and ${counted(others, 'other member')}` : ''}.`,
  failing: (skill: string, trouble: Trouble<'failing'>): string => {
    const { failed, lastError, member, others, recent } = trouble;
    const where = others > 0 ? `${counted(others + 1, 'member')}, including ` : '';
    const error =
      lastError && ` The last error, ${time(lastError.agoMs)} ago: ${reasonText(lastError.text)}.`;
    return (
      `${skill} keeps failing on ${where}${nameText(member)} ` +
      `(${failed} of its last ${counted(recent, 'call')}).${error ?? ''}`
    );
  },
  'no-instance': (skill: string, trouble: Trouble<'no-instance'>): string => {
    const cause = {
      unknown: 'No member offers it',
      gone: 'Its last instance is gone',
      unhealthy: 'None of its instances is healthy',
      weightless: 'All its instances have weight 0',
      unmatched: 'No instance has the tags in `where`',
    }[trouble.shortage];
    const guess =
      trouble.similar === undefined ? '.' : `: did you mean ${quoted(trouble.similar)}?`;
    return `${englishWaits(skill, trouble)} ${cause}${guess}`;
  },
  backlog: (skill: string, trouble: Trouble<'backlog'>): string => {
    const { lacksSlots, running, slots, waitsFor } = trouble;
    const taken = ` It is using ${countText(running)} of ${counted(slots, 'slot')}`;
    const cause =
      waitsFor === undefined ? '' : `, and handlers are waiting for ${quoted(waitsFor)}`;
    const advice = lacksSlots ? ': add instances, or raise `concurrency`' : '';
    return englishWaits(skill, trouble) + (slots > 0 ? `${taken}${cause}${advice}.` : '');
  },
  'no-answer': (count: number, names: string): string =>
    `Calls are unknown for ${counted(count, 'member')} that didn't answer: ${names}.`,
  partial: (count: number, names: string): string =>
    `Some calls are unknown for ${counted(count, 'member')} with too many skills: ${names}.`,
  'not-asked': (): string => "Calls are unknown, because the members can't be asked right now.",
};

function englishWaits(skill: string, { gaveUp, oldestWaitMs, waiting }: Waits): string {
  const lost = (object: string): string => `gave up waiting${object} in the last 30 s.`;
  if (waiting === 0) return `${counted(gaveUp, 'call')} ${lost(` for ${skill}`)}`;
  const age = waiting > 1 ? `up to ${time(oldestWaitMs)}` : time(oldestWaitMs);
  const text = `${counted(waiting, 'call')} ${is(waiting)} waiting for ${skill} (${age} so far)`;
  return gaveUp > 0 ? `${text}, and ${countText(gaveUp)} ${lost('')}` : `${text}.`;
}

const chinese: typeof english = {
  hung: (skill, { hung, member, others, slots }) =>
    `${skill} 的 ${countText(slots)} 个槽位中有 ${countText(hung)} 个被超时后仍在运行的处理函数占用，` +
    `位于 ${nameText(member)}${others > 0 ? ` 等 ${countText(others + 1)} 个成员` : ''}。`,
  failing: (skill, { failed, lastError, member, others, recent }) =>
    `${skill} 在 ${nameText(member)} ${others > 0 ? `等 ${countText(others + 1)} 个成员` : ''}上持续失败` +
    `（该成员最近 ${recent} 次调用中有 ${failed} 次）。` +
    (lastError
      ? `最近一次错误在 ${chineseUnits(time(lastError.agoMs))}前：${reasonText(lastError.text)}。`
      : ''),
  'no-instance': (skill, trouble) => {
    const cause = {
      unknown: '没有成员提供它',
      gone: '它的最后一个实例已停止',
      unhealthy: '它没有健康的实例',
      weightless: '它所有实例的权重都是 0',
      unmatched: '没有实例带有 `where` 中的标签',
    }[trouble.shortage];
    const guess =
      trouble.similar === undefined ? '。' : `：是不是想写 ${quoted(trouble.similar)}？`;
    return chineseWaits(skill, trouble) + cause + guess;
  },
  backlog: (skill, trouble) => {
    const { lacksSlots, running, slots, waitsFor } = trouble;
    const taken = `${countText(slots)} 个槽位中有 ${countText(running)} 个被占用`;
    const cause = waitsFor === undefined ? '' : `，处理函数正在等待 ${quoted(waitsFor)}`;
    const advice = lacksSlots ? '：请增加实例，或调大 `concurrency`' : '';
    return chineseWaits(skill, trouble) + (slots > 0 ? `${taken}${cause}${advice}。` : '');
  },
  'no-answer': (count, names) => `${countText(count)} 个成员没有回应，其调用情况未知：${names}。`,
  partial: (count, names) => `${countText(count)} 个成员的技能过多，部分调用情况未知：${names}。`,
  'not-asked': () => '目前无法询问各成员，调用情况未知。',
};

function chineseWaits(skill: string, { gaveUp, oldestWaitMs, waiting }: Waits): string {
  const lost = `最近 30 秒内有 ${countText(gaveUp)} 个调用放弃等待`;
  if (waiting === 0) return `${lost} ${skill}。`;
  const age = chineseUnits(time(oldestWaitMs));
  return `${countText(waiting)} 个调用正在等待 ${skill}（最久 ${age}）${gaveUp > 0 ? `，${lost}` : ''}。`;
}

const TEXTS = { en: english, zh: chinese };
