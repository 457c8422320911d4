/** The status of a shown run in words. It comes with the frame, so it matches the picture. */
import { count } from '../../src/lab/playground/answer-text.ts';
import { textsOf } from '../shared/language.ts';
import type { ShownRun } from './playground.ts';
import { runTitle } from './titles.ts';

const en = {
  stopped: 'No node is running.',
  spreading: "This run hasn't converged yet.",
  news: {
    converged: (seconds: string, running?: string) =>
      `This run converged in ${seconds} s${running ? `, with ${running} nodes running` : ''}.`,
    ended: (missed: string) =>
      `This run ended without converging: the update missed ${missed} running nodes.`,
    caption: (seconds: string) => `converged in ${seconds} s`,
  },
  members: {
    converged: (seconds: string) =>
      `In this run, every running node detected the latest crash within ${seconds} s.`,
    ended: (missed: string) =>
      `This run ended with ${missed} running nodes unaware of the latest crash.`,
    caption: (seconds: string) => `detected in ${seconds} s`,
  },
  part: (part: string, all: string) => `${part} of ${all}`,
  titled: (title: string, caption: string) => `${title}: ${caption}`,
  missed: (missed: string) => `missed ${missed} nodes`,
  nobody: 'no node is running',
};

const zh: typeof en = {
  stopped: '没有节点在运行。',
  spreading: '本次运行：尚未全部知道。',
  news: {
    converged: (seconds, running) =>
      `本次运行：${seconds} 秒后全部知道${running ? `（${running} 个节点在运行）` : ''}。`,
    ended: (missed) => `本次运行已结束，未能收敛：运行中的节点有 ${missed} 个没收到消息。`,
    caption: (seconds) => `${seconds} 秒后全部知道`,
  },
  members: {
    converged: (seconds) => `本次运行：${seconds} 秒后，运行中的节点都得知了最近一次故障。`,
    ended: (missed) => `本次运行已结束，运行中的节点有 ${missed} 个不知道最近一次故障。`,
    caption: (seconds) => `${seconds} 秒后全部得知故障`,
  },
  part: (part, all) => `${part}/${all}`,
  titled: (title, caption) => `${title}：${caption}`,
  missed: (missed) => `漏掉 ${missed} 个节点`,
  nobody: '没有节点在运行',
};

/** A sentence about the shown moment; empty if there is nothing to learn. */
export function statusText({ session, settings }: ShownRun): string {
  const texts = textsOf({ en, zh });
  const { question, status } = session.frame.value;
  switch (status.type) {
    case 'idle':
      return '';
    case 'stopped':
    case 'spreading':
      return texts[status.type];
    case 'converged': {
      const { afterMs, running } = status;
      const part = running < settings.nodes ? partOf(running, settings.nodes) : undefined;
      return texts[question].converged(secondsOf(afterMs), part);
    }
    case 'ended':
      return texts[question].ended(partOf(status.missed, status.running));
  }
}

/** The run's title, with its result once it has one. */
export function captionOf(run: ShownRun): string {
  const texts = textsOf({ en, zh });
  const { question, status } = run.session.frame.value;
  const titled = (caption: string): string => texts.titled(runTitle(run), caption);
  switch (status.type) {
    case 'idle':
    case 'spreading':
      return runTitle(run);
    case 'stopped':
      return titled(texts.nobody);
    case 'converged':
      return titled(texts[question].caption(secondsOf(status.afterMs)));
    case 'ended':
      return titled(texts.missed(partOf(status.missed, status.running)));
  }
}

function partOf(part: number, all: number): string {
  return textsOf({ en, zh }).part(count(part), count(all));
}

function secondsOf(ms: number): string {
  return (ms / 1000).toFixed(1);
}
