/** The calls of a skill, and those of one of its instances. */
import type { ComponentChildren, JSX } from 'preact';
import { totalOf, type SkillCalls } from '../../../src/agent/client/calls/call-report.ts';
import type { SlotFigures } from '../../../src/features/services/calls/report.ts';
import { durationText, numberText } from '../../shared/format.ts';
import { textsOf } from '../../shared/language.ts';
import { FailureReason } from './failure-reason.tsx';
import './call-figures.css';

const TEXTS = {
  en: {
    running: 'Running / slots',
    waiting: 'Waiting',
    oldest: 'Oldest wait',
    gaveUp: 'Gave up (30 s)',
    failed: 'Failed / recent',
    unknown: 'unknown',
    slots: (some: string, all: string) => `${some} of ${all} running`,
    recent: (some: string, all: string) => `${some} of the last ${all} failed`,
    cancelled: (count: string) => `${count} cancelled`,
    runningFor: (time: string) => `the oldest for ${time}`,
    median: (time: string) => `median ${time}`,
    hung: (count: string) => `${count} still running after the timeout`,
    rests: 'callers avoid it after several failures in a row',
    waitsFor: 'handlers are waiting for ',
    error: (ago: string) => `last error, ${ago} ago: `,
  },
  zh: {
    running: '运行中 / 槽位',
    waiting: '等待中',
    oldest: '最久等待',
    gaveUp: '放弃等待（30 秒内）',
    failed: '失败 / 最近调用',
    unknown: '未知',
    slots: (some: string, all: string) => `运行中 ${some} / ${all}`,
    recent: (some: string, all: string) => `最近 ${all} 次中失败 ${some} 次`,
    cancelled: (count: string) => `${count} 次被取消`,
    runningFor: (time: string) => `最久已运行 ${time}`,
    median: (time: string) => `中位耗时 ${time}`,
    hung: (count: string) => `${count} 个超时后仍在运行`,
    rests: '连续失败，调用方暂时避开它',
    waitsFor: '处理函数正在等待 ',
    error: (ago: string) => `最近一次错误（${ago}前）：`,
  },
};

/** Calls wait in their callers, so the waits are incomplete unless every member has answered. */
export function SkillFigures(props: { skill: SkillCalls; haveAllAnswered: boolean }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { gaveUp, instances, oldestWaitMs, unreported, waiting } = props.skill;
  const atLeast = (count: number, text: string): string =>
    count > 0 ? `≥ ${text}` : texts.unknown;
  const wait = (count: number, text = numberText(count)): string =>
    props.haveAllAnswered ? text : atLeast(count, text);
  const share = (some: 'running' | 'failed', all: 'slots' | 'recent'): string => {
    const [count, total] = [totalOf(instances, some), totalOf(instances, all)];
    const text = total === 0 ? '–' : `${numberText(count)} / ${numberText(total)}`;
    return unreported.length === 0 ? text : atLeast(count, text);
  };
  const figures = [
    [texts.running, share('running', 'slots')],
    [texts.waiting, wait(waiting)],
    [texts.oldest, wait(waiting, waiting > 0 ? durationText(oldestWaitMs) : '–')],
    [texts.gaveUp, wait(gaveUp)],
    [texts.failed, share('failed', 'recent')],
  ];
  return (
    <dl class="call-figures">
      {figures.map(([label, value]) => (
        <div key={label}>
          <dt class="quiet">{label}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function SlotsInUse({ calls }: { calls: SlotFigures }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { cancelled, failed, medianMs, oldestRunningMs, recent, running, slots } = calls;
  return (
    <>
      {texts.slots(numberText(running), numberText(slots))}
      {oldestRunningMs > 0 && <Note>{texts.runningFor(durationText(oldestRunningMs))}</Note>}
      {recent > 0 && (
        <>
          <Note>{texts.recent(numberText(failed), numberText(recent))}</Note>
          {cancelled > 0 && <Note>{texts.cancelled(numberText(cancelled))}</Note>}
          <Note>{texts.median(durationText(medianMs))}</Note>
        </>
      )}
    </>
  );
}

/** Explains the condition of an instance, in a row below it. */
export function CallNotes({ calls }: { calls: SlotFigures }): JSX.Element | null {
  const texts = textsOf(TEXTS);
  const { hung, isResting, lastError, waitsFor } = calls;
  if (!(hung > 0 || isResting || lastError || waitsFor)) return null;
  return (
    <tr class="call-notes">
      <td colSpan={3}>
        {hung > 0 && <Note>{texts.hung(numberText(hung))}</Note>}
        {isResting && <Note>{texts.rests}</Note>}
        {waitsFor !== undefined && (
          <Note>
            {texts.waitsFor}
            <bdi>{waitsFor}</bdi>
          </Note>
        )}
        {lastError && (
          <Note>
            {texts.error(durationText(1000 * Math.ceil(lastError.agoMs / 1000 || 1)))}
            <FailureReason why={lastError.text} />
          </Note>
        )}
      </td>
    </tr>
  );
}

function Note({ children }: { children: ComponentChildren }): JSX.Element {
  return <small class="call-note quiet">{children}</small>;
}
