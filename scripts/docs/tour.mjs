// The FAQ's table of commands: the stops of `hearsay sim tour`, then the other subjects.
import { compiled } from './files.mjs';
import { table } from './table.mjs';

const PLAYGROUND = 'http://127.0.0.1:7980/#v1&';

const TEXTS = {
  en: { head: ['subject', 'command', 'playground', 'what it shows'], open: 'open' },
  zh: { head: ['专题', '命令', '演练场', '结论'], open: '打开' },
};

/** Settings of a related playground experiment, by stop. */
const STOP_SETTINGS = {
  discovery: 'preset=textbook&nodes=100&fanout=3',
  'push-pull': 'preset=textbook&mode=push&rival=pull&nodes=100',
  timeouts: 'question=members&nodes=50&do=crash:49@5000',
  rumors: 'preset=textbook&spread=anti-entropy&rival=rumor',
  sync: 'lesson=rumors&step=repair',
  quorum: 'lesson=partition&step=quorum',
  redis: 'question=members&preset=redis-cluster&nodes=6&latency=100&do=crash:5@5000',
  fabric: 'preset=fabric&nodes=100',
};

/** Rows after the tour. test/lab/live/subjects.long.test.ts checks their figures. */
const OTHER_SUBJECTS = [
  {
    command: 'hearsay sim clusters',
    settings: 'question=members&nodes=200',
    en: [
      'One cluster or several',
      'A node stores 143200 bytes with 200 members, and 7160 with 10.',
    ],
    zh: ['一个集群还是多个', '200 个成员时每节点保存 143200 字节，10 个时为 7160 字节。'],
  },
  {
    command: 'hearsay sim aggregate',
    en: ['Aggregation', "With loss, push-sum's error levels off at 0.435 %."],
    zh: ['聚合', '有丢包时，push-sum 的误差停在 0.435 %。'],
  },
  {
    command: 'node examples/services.mjs',
    settings: 'question=members&rival=consul&do=crash:49@5000',
    en: ['Service discovery', 'A failed check or a crash removes an instance.'],
    zh: ['服务发现', '实例崩溃或健康检查失败时会被摘除。'],
  },
  {
    command: 'node examples/balance.mjs',
    en: ['Load balancing', 'A node with half the total weight gets 50 % of the keys.'],
    zh: ['负载均衡', '权重占一半的节点分到 50 % 的键。'],
  },
  {
    command: 'node examples/compression.mjs',
    en: ['Compression', 'Text shrinks; compressing random bytes only wastes time.'],
    zh: ['压缩', '文本压缩效果明显，随机字节则徒增耗时。'],
  },
];

/** A lesson has its own network. Other experiments are shown without loss. */
function linkOf(settings) {
  return PLAYGROUND + (settings.startsWith('lesson=') ? '' : 'loss=0&') + settings;
}

export async function tourTable(language) {
  const { TOUR_TEXTS } = await compiled('lab/cli/tour/tour-texts.js');
  const { commandOf } = await compiled('lab/cli/tour/visit.js');
  const { head, open } = TEXTS[language];
  const row = (subject, command, settings, result) => [
    subject,
    `\`${command}\``,
    settings === undefined ? '–' : `[${open}](${linkOf(settings)})`,
    result,
  ];
  const stops = Object.entries(TOUR_TEXTS[language].stops).map(([name, { claim }]) =>
    row(`**${name}**`, commandOf(name), STOP_SETTINGS[name], claim),
  );
  const others = OTHER_SUBJECTS.map(({ command, settings, [language]: [subject, result] }) =>
    row(subject, command, settings, result),
  );
  return table(head, [...stops, ...others]);
}
