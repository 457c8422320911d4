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
    caption: (seconds: string) => `converged in ${seconds} s`,
  },
  members: {
    converged: (seconds: string) =>
      `In this run, each crash was detected within ${seconds} s by every node that stayed up.`,
    caption: (seconds: string) => `detected in ${seconds} s`,
  },
  ended: (missed: string) =>
    `This run ended without converging: the update missed ${missed} running nodes.`,
  unfinished: (part: string) =>
    "Crashes that some nodes hadn't detected when the crashed node restarted or the run ended: " +
    `${part}.`,
  undetected: (part: string) => `crashes not detected by all: ${part}`,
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
    caption: (seconds) => `${seconds} 秒后全部知道`,
  },
  members: {
    converged: (seconds) => `本次运行：每次故障后 ${seconds} 秒内，未停机的节点都已得知。`,
    caption: (seconds) => `${seconds} 秒后全部得知故障`,
  },
  ended: (missed) => `本次运行已结束，未能收敛：运行中的节点有 ${missed} 个没收到消息。`,
  unfinished: (part) => `本次运行：有 ${part} 次故障直到节点重启或运行结束，仍未被所有节点得知。`,
  undetected: (part) => `${part} 次故障未被全部得知`,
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
      return texts.ended(partOf(status.missed, status.running));
    case 'unfinished':
      return texts.unfinished(partOf(status.unfinished, status.crashes));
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
    case 'unfinished':
      return titled(texts.undetected(partOf(status.unfinished, status.crashes)));
  }
}

function partOf(part: number, all: number): string {
  return textsOf({ en, zh }).part(count(part), count(all));
}

function secondsOf(ms: number): string {
  return (ms / 1000).toFixed(1);
}
