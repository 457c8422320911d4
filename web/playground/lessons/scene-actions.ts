import { sceneOf } from '../../../src/lab/playground/scenes.ts';
import type { PlaygroundSettings } from '../../../src/lab/playground/settings.ts';
import type { ScenarioFault } from '../../../src/sim/scenario/scenario.ts';
import { textsOf } from '../../shared/language.ts';

/** What a lesson does to its cluster beside clicks, in words. */
export function sceneActions(settings: PlaygroundSettings): { atMs: number; text: string }[] {
  return (sceneOf(settings).faults ?? []).flatMap((fault) => {
    const words = wordsOf(fault);
    return words === undefined ? [] : { atMs: fault.atMs, text: textsOf(words) };
  });
}

function wordsOf(fault: ScenarioFault): { en: string; zh: string } | undefined {
  if (fault.type === 'pair-cut') {
    const [a, b] = fault.pairs[0]!;
    return { en: `the link between ${a} and ${b} goes down`, zh: `${a} 与 ${b} 之间的链路中断` };
  }
  if (fault.type !== 'command') return undefined;
  const { argument = '', command, node } = fault;
  const [, value] = argument.split(/[=*]/);
  switch (command) {
    case 'set':
    case 'map-set':
      return { en: `${node} writes ${value}`, zh: `${node} 写入 ${value}` };
    case 'map-fill':
      return { en: `${node} writes ${value} keys`, zh: `${node} 写入 ${value} 个键` };
    case 'take-slots':
      return { en: `${node} claims slot ${argument}`, zh: `${node} 接管槽 ${argument}` };
    case 'offer':
      return value === 'passes'
        ? { en: `${node} offers a service`, zh: `${node} 开始提供服务` }
        : { en: `the service on ${node} fails`, zh: `${node} 的服务发生故障` };
    default:
      return undefined;
  }
}
