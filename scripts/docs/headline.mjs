// The headline figures of both READMEs: hearsay against Serf, then against Redis.
import { figures, linesOf, namedFigure, numberOf, wasBusy } from './bench-results.mjs';
import { measuredWorks, ownResult } from './brokers.mjs';
import { table } from './table.mjs';

const WINNERS_CHANGED = 'the winners have changed: rewrite the headline';

export function headline(language) {
  const write = { en: english, zh: chinese }[language];
  return write(fleetSetting(), redisFigures(language)).join('\n');
}

const link = (text, anchor) => `[${text}](docs/reference/performance.md#${anchor})`;

function english(fleet, { cpu, cpu12, small, large, hits, redisHits, layeredHits }) {
  const machine = fleet.wasBusy ? 'one busy machine' : 'one machine';
  return [
    `Compared with ${link('Serf', 'fleets')}, using ${fleet.size} encrypted agents ` +
      `on ${machine}. ` +
      'Both use their default timers, and Serf retries failed members only every 30 s:',
    '',
    serfTable('en'),
    '',
    'Compared with Redis, using four processes on one machine:',
    '',
    `- **${link('CPU', 'an-ordinary-application')}:** A typical application uses about ` +
      `${times(cpu)} as much CPU time,`,
    `  even counting the Redis server. With twelve processes, it's about ${times(cpu12)} as much.`,
    `- **${link('Messages', 'redis-and-nats')}:** One publisher gets about ${times(small)} ` +
      'the throughput for small messages.',
    `  Redis is about ${times(large)} as fast at 16 kB, has lower latency, ` +
      'and wins with many topics and just after startup.',
    `- **${link('Cache', 'cache')}:** Hits are local, so you get about ${hits}`,
    `  reads per second, versus ${redisHits}, or ${layeredHits} with a local layer ` +
      'in front of Redis. Invalidation is slower.',
  ];
}

/** Each item is one line, because a line break would show as a space between the characters. */
function chinese(fleet, { cpu, cpu12, small, large, hits, redisHits, layeredHits }) {
  const machine = fleet.wasBusy ? '一台繁忙的机器' : '一台机器';
  return [
    `与 ${link('Serf', 'fleets')} 相比（在${machine}上运行 ${fleet.size} 个启用加密的 agent；` +
      '双方都使用默认的定时参数，Serf 每 30 秒才重连一次故障成员）：',
    '',
    serfTable('zh'),
    '',
    '与 Redis 相比（单机四个进程）：',
    '',
    `- **${link('CPU', 'an-ordinary-application')}**：` +
      `普通应用的 CPU 时间约为使用 Redis 时（含服务器）的 ${cpu} 倍；十二个进程时约为 ${cpu12} 倍。`,
    `- **${link('消息', 'redis-and-nats')}**：` +
      `一个发布者时，小消息的吞吐量约为 Redis 的 ${small} 倍。` +
      `换成 16 kB 的消息，Redis 的吞吐量约为 hearsay 的 ${large} 倍；` +
      'Redis 的延迟也更低；主题很多时，以及进程刚启动的几秒内，也是 Redis 更快。',
    `- **${link('缓存', 'cache')}**：命中时不走网络，每秒可读取约 ${hits}次，` +
      `从 Redis 读取则约为 ${redisHits}次，在 Redis 前加一层本地缓存后约为 ${layeredHits}次。` +
      `不过，缓存失效操作比 Redis 慢。`,
  ];
}

/** A line of the fleet benchmark, its unit, and its name in each language. */
const SERF_ROWS = [
  { line: /^crash: until/, unit: 's', en: 'all detect a killed process', zh: '全部发现进程被杀' },
  {
    line: /^lost machine: until/,
    unit: 's',
    en: 'all detect a lost machine',
    zh: '全部发现机器失联',
  },
  { line: /^freeze: until/, unit: 's', en: 'all detect a frozen process', zh: '全部发现进程卡死' },
  {
    line: /^partition: until/,
    unit: 's',
    en: 'both sides of a partition settle',
    zh: '分区两侧稳定下来',
  },
  {
    line: /^merge: until/,
    unit: 's',
    en: 'the sides merge again, to the last agent',
    zh: '两侧完全合并',
  },
  { line: /^merge: 99%/, unit: 's', en: '99% of that merge is done', zh: '合并完成 99%' },
  {
    line: /^start: until/,
    unit: 's',
    en: 'all start and know each other',
    zh: '全部启动并互相认识',
  },
  { line: /^start: CPU/, unit: 's', en: 'CPU time until then', zh: '到那时消耗的 CPU 时间' },
  {
    line: /^idle: traffic/,
    unit: 'B/s',
    en: 'idle traffic per agent',
    zh: '每个 agent 的空闲流量',
  },
  { line: /^idle: CPU/, unit: 'ms/s', en: 'idle CPU time, all agents', zh: '空闲时的 CPU 总时间' },
  { line: /^idle: memory/, unit: 'MB', en: 'memory per agent', zh: '每个 agent 的内存' },
];

function serfTable(language) {
  const rows = SERF_ROWS.map(({ line, unit, ...names }) => {
    const { own, serf } = fleetFigures(line);
    return [names[language], `${own} ${unit}`, `${serf} ${unit}`];
  });
  const head = [{ en: 'Lower is better', zh: '越小越好' }[language], 'hearsay', 'Serf'];
  return table(head, rows, { right: [false, true, true] });
}

/** Returns the figures of hearsay and Serf in a row of the `fleet` group. */
function fleetFigures(pattern) {
  const [line] = linesOf('fleet', pattern);
  const [own, serf] = [/^hearsay$/, /^Serf \d/].map((title) => {
    const cell = namedFigure(line, title);
    const figure = numberOf(cell);
    if (Number.isNaN(figure)) throw new Error(`fleet: no figure for ${line.what}: ${cell}`);
    return Number(figure.toPrecision(2));
  });
  return { own, serf };
}

function fleetSetting() {
  return { size: Number.parseInt(linesOf('fleet')[0].on, 10), wasBusy: wasBusy('fleet') };
}

function redisFigures(language) {
  const [small, large] = ['200 B events, one publisher', '16 kB events'].map(
    (work) => ownResult(measuredWorks().find(({ title }) => title === work)).ratio,
  );
  const [cpu, cpu12] = ['application', 'application-12'].map((group) =>
    numberOf(namedFigure(linesOf(group, /^CPU time of the whole/)[0], /^÷ Redis/)),
  );
  if (small <= 1 || large >= 1 || !(cpu > 1)) throw new Error(WINNERS_CHANGED);
  const [hits, redisHits, layeredHits] = figures('cache', /^hits/).map((rate) =>
    inWords(numberOf(rate), language),
  );
  const ratios = { cpu: halves(cpu), cpu12: halves(cpu12), small: halves(small) };
  return { ...ratios, large: halves(1 / large), hits, redisHits, layeredHits };
}

/** Rounds to two digits: 83,000 and 2.7 million, or 8.3 万 and 270 万. */
function inWords(value, language) {
  const notation = language === 'en' && value < 1e6 ? 'standard' : 'compact';
  return value
    .toLocaleString(language, { notation, compactDisplay: 'long', maximumSignificantDigits: 2 })
    .replace(/[万亿]/, ' $&');
}

function times(factor) {
  return factor === 2 ? 'twice' : `${factor} times`;
}

function halves(value) {
  return Math.round(2 * value) / 2;
}
