import { Option } from 'commander';
import { rumor, isLate } from '../../experiments/rumor.ts';
import type { ViewOf } from '../runner/view.ts';
import { printReferences } from './rumor-references.ts';

const en = {
  question: 'How does one rumor spread?',
  about:
    'Rounds are counted until all nodes know or, with a stop rule, until all stop sending. ' +
    'The residue is the fraction of nodes that the rumor never reached.',
  labels: {
    lastTold: 'last new node, round',
    messagesPerNode: 'messages/node',
    curve: 'nodes reached, %',
    latency: 'latency', // In rounds.
    othersOnly: 'others only',
    repair: 'repair rounds',
  } as Record<string, string>,
  itself:
    'A node can pick itself as a contact, as the formulas assume. ' +
    'Pass --others-only to prevent that.',
  repair: 'All figures include the rounds of --repair, which begin when the rumor has died out.',
  late: 'Theory cannot predict the rounds if messages take longer than one round.',
  rules: {
    none: 'A node never stops sending the rumor.',
    'infect-and-die': 'A node sends the rumor for one round.',
    'blind-coin': 'After each round, a node stops sending with probability 1/k.',
    'blind-counter': 'A node sends the rumor for k rounds.',
    'feedback-coin': 'A node stops with probability 1/k whenever a peer already knew the rumor.',
    'feedback-counter':
      'A node stops after k rounds in a row in which all contacts knew the rumor.',
    'transmit-limited': 'A node stops after the round in which it sends its k-th copy.',
  },
};

const zh: typeof en = {
  question: '一条谣言是怎样传播的？',
  about:
    '轮数计到全部得知为止；有停止规则时，计到不再有节点传播为止。' +
    '残留是未得知的节点所占的比例。',
  labels: {
    stop: '停止规则',
    latency: '延迟（轮）',
    lastTold: '最后得知的轮次',
    othersOnly: '只联系其他节点',
    repair: '反熵轮数',
    residue: '残留',
    messagesPerNode: '消息/节点',
    curve: '已得知的节点 (%)',
  },
  itself: '与公式的假设一致，节点也可能选中自己。用 --others-only 可以排除这种情况。',
  repair: '--repair 的各轮在谣言停止后进行，所有数字都包含它们。',
  late: '轮数没有理论值：消息的传输时间超过一轮。',
  rules: {
    none: '节点会一直传播谣言，从不停止。',
    'infect-and-die': '每个节点只传播一轮。',
    'blind-coin': '每轮结束后，节点以 1/k 的概率停止传播。',
    'blind-counter': '每个节点传播 k 轮。',
    'feedback-coin': '每遇到一个已知情的节点，就以 1/k 的概率停止传播。',
    'feedback-counter': '连续 k 轮只遇到已知情的节点后，停止传播。',
    'transmit-limited': '节点发出第 k 条消息后，在该轮结束时停止传播。',
  },
};

export const view: ViewOf<typeof rumor> = {
  experiment: rumor,
  description: 'spread of one rumor among up to a billion nodes',
  help: `
Rounds are synchronous. Each round, a node picks its contacts at random from all
nodes, including itself unless you pass --others-only. Rounds are counted until
every node knows the rumor or, with a stop rule, until all have stopped sending.
Messages count transmissions of the rumor, not requests for it. --loss also
drops requests and the replies that a stop rule needs. With --latency, each
message takes a random time, and a node starts spreading the rumor in the round
after it arrives.

--repair continues the same run with push-pull anti-entropy. In each of its
rounds, every node compares its state with one peer, which counts as a message.

The stop rule decides when a node stops sending:
  none              never
  infect-and-die    after one round
  blind-coin        after each round with probability 1/k
  blind-counter     after k rounds
  feedback-coin     with probability 1/k for each contact that knew the rumor
  feedback-counter  after k successive rounds in which all contacts knew it
  transmit-limited  after the round in which it sends its k-th copy

Examples:
  hearsay sim rumor --mode push --nodes 100,10000 --fanout 1,3 --runs 20
  hearsay sim rumor --fanout 3 --stop infect-and-die --loss 0.1
  hearsay sim rumor --mode push-pull --latency 0.1..2
  hearsay sim rumor --stop feedback-counter --k 2 --runs 1000 --json
  hearsay sim rumor --references             compare with reference values`,
  en,
  zh,
  compared: ({ given }) => [
    ...(given.stop?.some((rule) => rule !== 'none') ? ['residue'] : []),
    'rounds',
    'messagesPerNode',
  ],
  unwrap: 'always',
  curve: { percents: ({ known }) => known.map((share) => 100 * share) },
  notes: ({ runs, varied }, lang) => [
    !varied.includes('stop') && { en, zh }[lang].rules[runs[0]!.settings.stop],
    !runs.some(({ settings }) => settings.othersOnly) && { en, zh }[lang].itself,
    runs.some(({ settings }) => settings.repair) && { en, zh }[lang].repair,
    runs.some(({ settings }) => isLate(settings)) && { en, zh }[lang].late,
  ],
  extend(command, measure) {
    const references = new Option('--references', 'compare with theory and reference results');
    command
      .addOption(references.conflicts(['out', 'shard']))
      .action(async (flags) => (flags.references ? printReferences(command) : measure()));
  },
};
