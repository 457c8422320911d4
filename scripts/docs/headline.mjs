// The headline figures of both READMEs: hearsay against Serf, then against Redis.
import { figures, linesOf } from './bench-results.mjs';
import { libraryRows } from './benchmarks.mjs';
import { measuredWorks, ownResult } from './brokers.mjs';

const WINNERS_CHANGED = 'the winners have changed: rewrite the headline';

export function headline(language) {
  const write = { en: english, zh: chinese }[language];
  return write(serfFigures(), redisFigures(language)).join('\n');
}

const link = (text, anchor) => `[${text}](docs/reference/performance.md#${anchor})`;

function english({ own, serf }, { cpu, small, large, hits, redisHits }) {
  return [
    `Compared with ${link('Serf', 'other-libraries')} (a few runs on one machine):`,
    '',
    `- **Crashes:** 100 members detect a process crash in ${own.crash} s, versus ${serf.crash} s.`,
    '  Detecting a frozen process or lost machine still takes several seconds.',
    `- **Joining:** 50 members join in ${own.join} s, versus ${serf.join} s.`,
    `- **Memory:** Serf wins, at ${serf.memory} MB per idle process versus ${own.memory} MB.`,
    '',
    'Compared with Redis, using four processes on one machine:',
    '',
    `- **${link('CPU', 'an-ordinary-application')}:** A typical application uses about`,
    `  ${times(cpu)} as much CPU time, even counting the Redis server.`,
    `- **${link('Messages', 'redis-and-nats')}:** One publisher gets about ${times(small)}`,
    `  the throughput for small messages. Redis is about ${times(large)} as fast at 16 kB, has`,
    '  lower latency, and wins with many topics and just after startup.',
    `- **${link('Cache', 'cache')}:** Hits are local, so you get about ${hits}`,
    `  reads per second, versus ${redisHits}. Invalidation is slower.`,
  ];
}

/** Each item is one line, because a line break would show as a space between the characters. */
function chinese({ own, serf }, { cpu, small, large, hits, redisHits }) {
  return [
    `与 ${link('Serf', 'other-libraries')} 相比（单机测试，样本较少）：`,
    '',
    `- **崩溃**：100 个成员发现一个进程崩溃需要 ${own.crash} 秒，Serf 需要 ${serf.crash} 秒。` +
      '进程卡死或机器掉线仍要数秒才能发现。',
    `- **加入**：50 个成员加入集群需要 ${own.join} 秒，Serf 需要 ${serf.join} 秒。`,
    `- **内存**：Serf 更省，每个空闲进程占用 ${serf.memory} MB，hearsay 为 ${own.memory} MB。`,
    '',
    '与 Redis 相比（单机四个进程）：',
    '',
    `- **${link('CPU', 'an-ordinary-application')}**：` +
      `普通应用的 CPU 时间约为使用 Redis 时（含服务器）的 ${cpu} 倍。`,
    `- **${link('消息', 'redis-and-nats')}**：` +
      `一个发布者时，小消息的吞吐量约为 Redis 的 ${small} 倍。` +
      `换成 16 kB 的消息，Redis 的吞吐量约为 hearsay 的 ${large} 倍；` +
      'Redis 的延迟也更低；主题很多时，以及进程刚启动的几秒内，也是 Redis 更快。',
    `- **${link('缓存', 'cache')}**：命中时不走网络，每秒可读取约 ${hits}次，` +
      `从 Redis 读取则约为 ${redisHits}次。不过，缓存失效操作比 Redis 慢。`,
  ];
}

/** Times are in seconds, and memory is in MB. */
function serfFigures() {
  const [own, serf] = ['hearsay', 'Serf'].map((library) => {
    const row = libraryRows().find(([name]) => name.startsWith(library));
    const [, join, crash, , , memory] = row.map(Number.parseFloat);
    return { join, crash, memory };
  });
  if (!(serf.memory < own.memory)) throw new Error(WINNERS_CHANGED);
  return { own, serf };
}

function redisFigures(language) {
  const [small, large] = ['one publisher', '16 kB'].map(
    (end) => ownResult(measuredWorks().find(({ title }) => title.endsWith(end))).ratio,
  );
  const [whole] = linesOf('application', /^CPU time of the whole/);
  const cpu = Number(/÷ Redis: ([\d.]+)/.exec(whole.measured)[1]);
  if (small <= 1 || large >= 1 || !(cpu > 1)) throw new Error(WINNERS_CHANGED);
  const [hits, redisHits] = figures('cache', /^hits/).map((rate) =>
    inWords(Number(rate.replaceAll(',', '')), language),
  );
  return { cpu: halves(cpu), small: halves(small), large: halves(1 / large), hits, redisHits };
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
