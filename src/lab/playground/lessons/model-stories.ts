/** The decisive moments of the steps that have a model instead of a simulated cluster. */
import { pushSum } from '../../experiments/push-sum.ts';
import { keyExchange, newerAt } from './key-exchange.ts';
import { MODEL_STEP_MS, pushSumOf, type LessonChoice } from './lessons.ts';
import { at, type Moment } from './moment.ts';
import { NEVER } from './run-search.ts';

export function keysStory(choice: LessonChoice): Moment[] {
  const [start] = keyExchange(choice).states;
  const [[a, b], [c, d]] = [0, 1].map((node) => newerAt(start!, node).map(({ key }) => key)) as [
    string[],
    string[],
  ];
  const after = (messages: number, en: string, zh: string): Moment =>
    at(messages * MODEL_STEP_MS, en, zh);
  const differ = after(
    0,
    `n0 has newer versions of ${a} and ${b}, while n1 is ahead on ${c} and ${d}.`,
    `n0 的 ${a} 和 ${b} 较新，n1 的 ${c} 和 ${d} 较新。`,
  );
  if (choice.value === 'push') {
    return [
      differ,
      after(
        0.5,
        "n0 doesn't know what n1 is missing, so it sends everything.",
        'n0 不知道 n1 缺什么，只好全部发过去。',
      ),
      after(
        1,
        `n1 updates ${a} and ${b}, but n0 learns nothing.`,
        `n1 更新了 ${a} 和 ${b}，n0 却一无所获。`,
      ),
    ];
  }
  const digest = after(
    1,
    'n0 sends a digest: its keys and versions, without values.',
    'n0 先发摘要：只有键和版本号，不带值。',
  );
  if (choice.value === 'pull') {
    return [
      differ,
      digest,
      after(
        2,
        `n1 replies with ${c} and ${d}, but its own ${a} and ${b} are still stale.`,
        `n1 回复了 ${c} 和 ${d}，但它自己的 ${a} 和 ${b} 仍是旧的。`,
      ),
    ];
  }
  return [
    differ,
    digest,
    after(
      2,
      `n1 replies with ${c} and ${d}, and asks for ${a} and ${b}.`,
      `n1 回复了 ${c} 和 ${d}，同时索要 ${a} 和 ${b}。`,
    ),
    after(
      3,
      `n0 sends ${a} and ${b}, and the replicas agree.`,
      `n0 发去 ${a} 和 ${b}，两个副本达成一致。`,
    ),
  ];
}

export function pushSumStory(choice: LessonChoice): Moment[] {
  const rounds = pushSum(pushSumOf(choice));
  const within = (gap: number): number =>
    MODEL_STEP_MS * (rounds.find(({ greatest, least }) => greatest - least < gap)?.round ?? NEVER);
  const { exact, greatest, least, round } = rounds.at(-1)!;
  const [agreed, mean] = [(least + greatest) / 2, exact].map((value) => value.toFixed(2));
  return [
    at(
      0,
      'Each node knows only its own value, from 0 to 100.',
      '每个节点只知道自己的数值，范围是 0 到 100。',
    ),
    at(
      within(30),
      'The shares mix, and the estimates are now less than 30 apart.',
      '份额不断混合，各估计值的差距已不到 30。',
    ),
    at(
      within(1),
      'The estimates now differ by less than 1, though no node has collected all the values.',
      '差距已不到 1，而没有哪个节点汇总过这些数值。',
    ),
    at(
      round * MODEL_STEP_MS,
      `The nodes settle near ${agreed}, and the true mean is ${mean}.`,
      `各节点的估计值稳定在 ${agreed} 附近，真实均值是 ${mean}。`,
    ),
  ];
}
