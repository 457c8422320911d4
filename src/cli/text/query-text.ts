import type { QueryNotice } from '../../agent/client/messages.ts';
import { durationText } from '../../core/quantity-text.ts';
import { padEnd } from './width.ts';

type AnswerNotice = Extract<QueryNotice, { readonly type: 'answer' }>;
export type SummaryNotice = Extract<QueryNotice, { readonly type: 'summary' }>;

/**
 * The member's name, then its answer. Further lines are indented.
 *
 * @param width columns for the name
 */
export function answerLines(answer: AnswerNotice, width: number): string[] {
  const lines = contentText(answer).split('\n');
  return lines.map((line, i) => `${padEnd(i === 0 ? answer.from : '', width)}  ${line}`);
}

function contentText({ value, base64, error }: AnswerNotice): string {
  if (error !== undefined) {
    const { why, text } = error;
    return `(no answer: ${[ERROR_TEXTS[why], text].filter(Boolean).join(': ')})`;
  }
  if (base64 !== undefined) return Buffer.from(base64, 'base64').toString();
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? '');
}

const ERROR_TEXTS = {
  failed: 'its handler failed',
  busy: 'it has too many open queries',
  'too-large': 'the answer is too large',
  'no-answer': '',
};

/** `3 of 4 answered in 52 ms, 1 without a handler`. Counts of 0 are left out. */
export function summaryText(summary: SummaryNotice, ms: number): string {
  const { asked, answered, acknowledged, refused, why } = summary;
  if (asked === 0) return 'no live member matches, so the query was not sent';
  const { failed, busy, 'too-large': tooLarge, 'no-handler': unhandled } = refused;
  const failures = failed + busy + tooLarge;
  const isLate = why === 'deadline';
  const counts = [
    [unhandled, 'without a handler'],
    [failures, 'failed'],
    [isLate ? acknowledged - answered - failures - unhandled : 0, 'did not answer in time'],
    [isLate ? asked - acknowledged : 0, 'not reached'],
  ] as const;
  const others = counts.filter(([count]) => count > 0).map(([count, text]) => `, ${count} ${text}`);
  return `${answered} of ${asked} answered in ${durationText(ms)}${others.join('')}`;
}
