import { PRESETS, type PlaygroundPreset } from './presets.ts';
import { spreadingRounds, stopOf, type PlaygroundSettings } from './settings.ts';

/** Says what the nodes of a run do, and what the news is. */
export function ruleText(settings: PlaygroundSettings, language: 'en' | 'zh' = 'en'): string {
  const { fanout, intervalMs, mode, nodes, preset, question } = settings;
  const { news, title }: PlaygroundPreset = PRESETS[preset];
  const texts = TEXTS[language];
  if (question === 'members') return texts.members(title);
  const rounds = spreadingRounds(settings);
  const { k, stop } = stopOf(settings);
  const exchangeMs = stop === 'none' ? undefined : news.exchangeMs?.(nodes);
  const isChanged = preset !== 'textbook' && (mode !== news.mode || stop !== news.stop);
  const stopByChance = stop === 'blind-counter' ? texts.stopAfterRounds : texts.stopAfterCopies;
  return [
    texts[mode](intervalMs, fanout),
    rounds === undefined ? stopByChance(k) : rounds < Infinity ? texts.stop(rounds) : texts.never,
    exchangeMs === undefined ? '' : texts.exchange(exchangeMs / 1000),
    isChanged ? texts.changed(title) : news.about[language],
  ]
    .filter((sentence) => sentence !== '')
    .join(language === 'en' ? ' ' : '');
}

const TEXTS = {
  en: {
    members: (system: string) =>
      `Each node runs ${system}'s membership protocol with its default timeouts.`,
    push: (ms: number, fanout: number) =>
      `Every ${ms} ms, each node that has the update sends it to ${others(fanout)}.`,
    pull: (ms: number, fanout: number) =>
      `Every ${ms} ms, each node asks ${others(fanout)} for updates.`,
    'push-pull': (ms: number, fanout: number) =>
      `Every ${ms} ms, each node exchanges updates with ${others(fanout)}.`,
    stop: (rounds: number) => `It stops after ${rounds === 1 ? 'one round' : `${rounds} rounds`}.`,
    stopAfterRounds: (k: number) => `It stops after sending the update in ${k} rounds.`,
    stopAfterCopies: (k: number) => `It stops sending the update after ${k} copies.`,
    never: 'It never stops.',
    changed: (system: string) => `${system} itself uses a different rule.`,
    exchange: (seconds: number) =>
      `A full sync every ${seconds} s catches anything missed (not simulated).`,
  },
  zh: {
    members: (system: string) => `每个节点都以常用的超时设置运行 ${system} 的成员协议。`,
    push: (ms: number, fanout: number) =>
      `每 ${ms} 毫秒，知道消息的每个节点把它发给 ${fanout} 个随机节点。`,
    pull: (ms: number, fanout: number) =>
      `每 ${ms} 毫秒，每个节点向 ${fanout} 个随机节点询问消息。`,
    'push-pull': (ms: number, fanout: number) =>
      `每 ${ms} 毫秒，每个节点与 ${fanout} 个随机节点交换消息。`,
    stop: (rounds: number) => `${rounds} 轮后停止发送。`,
    stopAfterRounds: (k: number) => `在 ${k} 轮中发送过消息后不再发送。`,
    stopAfterCopies: (k: number) => `发出 ${k} 份消息后不再发送。`,
    never: '节点从不停止发送。',
    changed: (system: string) => `${system} 本身使用另一种规则。`,
    exchange: (seconds: number) =>
      `漏掉的节点稍后通过每 ${seconds} 秒一次的完整交换获知（未模拟）。`,
  },
};

function others(count: number): string {
  return count === 1 ? 'one random peer' : `${count} random peers`;
}
