// The headline figures of both READMEs: hearsay against Serf, then against Redis.
import { figures, linesOf, namedFigures } from './bench-results.mjs';
import { measuredWorks, ownResult } from './brokers.mjs';
import { fleetFigures, wasBusy } from './fleets.mjs';

const WINNERS_CHANGED = 'the winners have changed: rewrite the headline';

export function headline(language) {
  const write = { en: english, zh: chinese }[language];
  return write(serfFigures(), redisFigures(language)).join('\n');
}

const link = (text, anchor) => `[${text}](docs/reference/performance.md#${anchor})`;

function english(fleet, { cpu, cpu12, small, large, hits, redisHits }) {
  const versus = (name, unit) => `${fleet[name].own} ${unit} versus ${fleet[name].serf} ${unit}`;
  const machine = fleet.wasBusy ? 'one busy machine' : 'one machine';
  return [
    `Compared with ${link('Serf', 'fleets')}, using ${fleet.size} encrypted agents on ${machine}:`,
    '',
    `- **Failures:** All agents detect a crash in ${versus('crash', 's')}, and a frozen process`,
    `  in ${versus('freeze', 's')}.`,
    `- **Partitions:** Both sides settle in ${versus('partition', 's')}, and merge again in`,
    `  ${versus('merge', 's')}.`,
    `- **Idle traffic:** Each agent sends ${versus('traffic', 'B/s')}.`,
    `- **Memory and CPU:** Serf wins. A hearsay agent needs ${versus('memory', 'MB')}. Starting`,
    `  all agents takes ${versus('startCpu', 's')} of CPU time, and a partition takes`,
    `  ${versus('partitionCpu', 's')}.`,
    '',
    'Compared with Redis, using four processes on one machine:',
    '',
    `- **${link('CPU', 'an-ordinary-application')}:** A typical application uses about`,
    `  ${times(cpu)} as much CPU time, even counting the Redis server. With twelve processes,`,
    `  it's about ${times(cpu12)} as much.`,
    `- **${link('Messages', 'redis-and-nats')}:** One publisher gets about ${times(small)}`,
    `  the throughput for small messages. Redis is about ${times(large)} as fast at 16 kB, has`,
    '  lower latency, and wins with many topics and just after startup.',
    `- **${link('Cache', 'cache')}:** Hits are local, so you get about ${hits}`,
    `  reads per second, versus ${redisHits}. Invalidation is slower.`,
  ];
}

/** Each item is one line, because a line break would show as a space between the characters. */
function chinese(fleet, { cpu, cpu12, small, large, hits, redisHits }) {
  const versus = (name, unit) =>
    `${fleet[name].own} ${unit}（Serf 为 ${fleet[name].serf} ${unit}）`;
  const machine = fleet.wasBusy ? '一台繁忙的机器' : '一台机器';
  return [
    `与 ${link('Serf', 'fleets')} 相比（在${machine}上运行 ${fleet.size} 个启用加密的 agent）：`,
    '',
    `- **故障**：所有 agent 发现进程崩溃需要 ${versus('crash', '秒')}，` +
      `发现进程卡死需要 ${versus('freeze', '秒')}。`,
    `- **网络分区**：两侧的成员列表稳定下来需要 ${versus('partition', '秒')}，` +
      `网络恢复后重新合并需要 ${versus('merge', '秒')}。`,
    `- **空闲流量**：每个 agent 发送 ${versus('traffic', 'B/s')}。`,
    `- **内存和 CPU**：Serf 更省。每个 hearsay agent 占用 ${versus('memory', 'MB')}；` +
      `启动全部 agent 消耗 CPU 时间 ${versus('startCpu', '秒')}，` +
      `经历一次分区消耗 ${versus('partitionCpu', '秒')}。`,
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
      `从 Redis 读取则约为 ${redisHits}次。不过，缓存失效操作比 Redis 慢。`,
  ];
}

function serfFigures() {
  const costs = {
    memory: fleetFigures(/^idle: memory/),
    startCpu: fleetFigures(/^start: CPU/),
    partitionCpu: fleetFigures(/^partition: CPU/),
  };
  if (Object.values(costs).some(({ own, serf }) => own <= serf)) throw new Error(WINNERS_CHANGED);
  const durations = ['crash', 'freeze', 'partition', 'merge'].map((phase) => [
    phase,
    fleetFigures(new RegExp(`^${phase}: until`)),
  ]);
  return {
    ...costs,
    ...Object.fromEntries(durations),
    traffic: fleetFigures(/^idle: traffic/),
    size: Number.parseInt(linesOf('fleet')[0].on, 10),
    wasBusy: wasBusy('fleet'),
  };
}

function redisFigures(language) {
  const [small, large] = ['one publisher', '16 kB'].map(
    (end) => ownResult(measuredWorks().find(({ title }) => title.endsWith(end))).ratio,
  );
  const [cpu, cpu12] = ['application', 'application-12'].map((group) =>
    Number(namedFigures(linesOf(group, /^CPU time of the whole/)[0])['÷ Redis']),
  );
  if (small <= 1 || large >= 1 || !(cpu > 1)) throw new Error(WINNERS_CHANGED);
  const [hits, redisHits] = figures('cache', /^hits/).map((rate) =>
    inWords(Number(rate.replaceAll(',', '')), language),
  );
  const ratios = { cpu: halves(cpu), cpu12: halves(cpu12), small: halves(small) };
  return { ...ratios, large: halves(1 / large), hits, redisHits };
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
