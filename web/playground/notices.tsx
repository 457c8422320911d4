import type { JSX } from 'preact';
import { printable } from '../../src/core/printable.ts';
import { textsOf } from '../shared/language.ts';
import { linkProblem, otherBuild, view } from './address.ts';
import { clickText } from './click-list.tsx';
import { shownRuns, skipped } from './playground.ts';
import { VERSION } from './version.ts';

const TEXTS = {
  en: {
    link: (problem: string) => `This link is invalid: ${problem}. Showing the default run instead.`,
    lesson: (problem: string) =>
      problem.startsWith('lesson:')
        ? 'There is no lesson with this name. Choose one below.'
        : `This link is invalid (${problem}). Choose a lesson below.`,
    build: (other: string) =>
      `This link was created with hearsay ${other}. You're running ${VERSION}, so results may ` +
      'differ.',
    skipped: (actions: string[]) =>
      `Left out, because the cluster no longer has these nodes: ${actions.join('; ')}.`,
    failure: (problem: string) => `The simulation failed: ${problem}. Reload the page.`,
  },
  zh: {
    link: (problem: string) => `链接${wrongPart(problem)}有误，现在显示默认的运行。`,
    lesson: (problem: string) =>
      problem.startsWith('lesson:')
        ? '没有这一课，请在下面另选一课。'
        : `链接${wrongPart(problem)}有误，请在下面选择一课。`,
    build: (other: string) =>
      `此链接由 hearsay ${other} 生成，当前版本是 ${VERSION}，结果可能不同。`,
    skipped: (actions: string[]) =>
      `集群中已没有相应的节点，以下操作被略过：${actions.join('；')}。`,
    failure: (problem: string) => `模拟失败：${problem}。请重新加载页面。`,
  },
};

/** Field of a link that an English sentence such as "nodes: give 2 to 50000" is about. */
function wrongPart(problem: string): string {
  const [, field] = /^(\w+):/.exec(problem) ?? [];
  return field === undefined ? '' : `中的“${field}”`;
}

/** What people should know about the shown run. */
export function Notices(): JSX.Element {
  const texts = textsOf(TEXTS);
  const failures = shownRuns.value.flatMap(({ session }) => session.failure.value ?? []);
  const notices = [
    linkProblem.value && texts[view.value === 'free' ? 'link' : 'lesson'](linkProblem.value),
    otherBuild.value && texts.build(otherBuild.value),
    skipped.value.length > 0 ? texts.skipped(skipped.value.map(clickText)) : undefined,
    ...failures.map(texts.failure),
  ].filter((text) => text !== undefined);
  return (
    <div role="alert">
      {notices.map((text) => (
        <p key={text} class="notice">
          {printable(text)}
        </p>
      ))}
    </div>
  );
}
