// Table and chart of the benchmark group `brokers`: each work with hearsay, Redis and NATS.
import { benchResults, figures, figureTable, linesOf } from './bench-results.mjs';

/** Sizes in pixels. The chart fits a phone without scaling. */
const WIDTH = 360;
const BAR_START = 68;
const BAR_MAX = 150;
const ROW = 18;
const SPACE = 12;

/** Only hearsay has a colour. Each bar has its name, so no reader needs the colours. */
const STYLE = [
  'svg{font:13px system-ui,sans-serif;fill:#3d4550}.title,.own{font-weight:600}',
  'rect{fill:#8c959f}.own rect{fill:#0072b2}',
  '@media (prefers-color-scheme:dark){svg{fill:#d0d7de}rect{fill:#6e7781}.own rect{fill:#56b4e9}}',
].join('');

export function brokersTable() {
  const works = measuredWorks();
  const systems = [...new Set(works.flatMap(({ results }) => results.map(({ system }) => system)))];
  const rows = works.map((work) => [
    work.title,
    ...systems.map((system) => {
      const result = work.results.find((one) => one.system === system);
      return result === undefined ? '–' : valueText(result);
    }),
    ratioText(work),
  ]);
  const head = ['work', ...systems, 'hearsay ÷ Redis'];
  const schedule = benchResults().brokers.lines.at(-1).on.split(':')[0];
  return `Each figure is the median of ${schedule}.\n\n${figureTable(head, rows)}`;
}

/** The main results of a README. */
export function headline(language) {
  const { cpu, small, large, hits, redisHits, crash } = headlineFigures(language);
  const anchors = ['an-ordinary-application', 'redis-and-nats', 'cache', 'failure-detection'];
  const [application, messages, cache, failures] = anchors.map(
    (anchor) => `docs/reference/performance.md#${anchor}`,
  );
  return {
    en: [
      `- **[CPU](${application}):** An ordinary application of four processes needs`,
      `  about ${times(cpu)} the CPU time that it needs with Redis, including the server.`,
      `- **[Messages](${messages}):** With four processes on one machine, a publisher`,
      `  delivers about ${times(small)} as many small messages a second as through Redis.`,
      `  Redis is about ${times(large)} as fast with messages of 16 kB. It also has lower latency,`,
      '  and is faster with many topics and in the first seconds of a process.',
      `- **[Cache](${cache}):** A hit needs no network, so four processes read about`,
      `  ${hits} entries a second, against ${redisHits} from Redis.`,
      '  Invalidating an entry takes longer than with Redis.',
      `- **[Crashes](${failures}):** When a process crashes, a cluster of 100`,
      `  knows it after about ${crash} seconds.`,
      '  A frozen process or a lost machine takes some seconds to detect.',
    ],
    // A line break would show as a space between Chinese characters.
    zh: [
      `- **[CPU](${application})**：四个进程的普通应用，` +
        `CPU 时间约为使用 Redis 时（含服务器）的 ${cpu} 倍。`,
      `- **[消息](${messages})**：单机四个进程、一个发布者时，` +
        `小消息的吞吐量约为 Redis 的 ${small} 倍。` +
        `换成 16 kB 的消息，Redis 的吞吐量约为 hearsay 的 ${large} 倍；` +
        'Redis 的延迟也更低；主题很多时，以及进程刚启动的几秒内，也是 Redis 更快。',
      `- **[缓存](${cache})**：命中时不走网络，四个进程每秒可读取约 ${hits}次，` +
        `从 Redis 读取则约为 ${redisHits}次。不过，缓存失效操作比 Redis 慢。`,
      `- **[故障检测](${failures})**：在 100 个成员的集群中，一个进程崩溃后约 ${crash} 秒，` +
        '所有成员就都知道了。进程卡死或机器掉线则要数秒才能发现。',
    ],
  }[language].join('\n');
}

function headlineFigures(language) {
  const [small, large] = ['one publisher', '16 kB'].map(
    (end) => ownResult(measuredWorks().find(({ title }) => title.endsWith(end))).ratio,
  );
  const [whole] = linesOf('application', /^CPU time of the whole/);
  const cpu = Number(/÷ Redis: ([\d.]+)/.exec(whole.measured)[1]);
  if (small <= 1 || large >= 1 || !(cpu > 1))
    throw new Error('the winners have changed: rewrite the headline');
  const [hits, redisHits] = figures('cache', /^hits/).map((rate) =>
    inWords(Number(rate.replaceAll(',', '')), language),
  );
  const crashMs = Number.parseFloat(figures('crash', /of a process: until all of 100/)[0]);
  return {
    cpu: halves(cpu),
    small: halves(small),
    large: halves(1 / large),
    hits,
    redisHits,
    crash: tenths(crashMs / 1000),
  };
}

/** A panel of bars for each work, with its own scale that starts at zero. */
export function brokersPicture() {
  const works = measuredWorks();
  let top = 0;
  const panels = works.map((work) => {
    const panel = `<g transform="translate(0,${top})">${panelOf(work)}</g>`;
    top += (work.results.length + 1) * ROW + SPACE;
    return panel;
  });
  const label = works.map((work) => `${work.title}: ${ratioText(work)} Redis`).join('; ');
  const size = `width="${WIDTH}" height="${top}" viewBox="0 0 ${WIDTH} ${top}"`;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" ${size} role="img" aria-label="${label}">`,
    `<style>${STYLE}</style>`,
    ...panels,
    '</svg>\n',
  ].join('\n');
}

function panelOf(work) {
  const { title, results } = work;
  const highest = Math.max(...results.map(({ value }) => value));
  const bars = results.map((result, i) => {
    const isOwn = result.system === 'hearsay';
    const length = Math.max(1, Math.round((BAR_MAX * result.value) / highest));
    const label = valueText(result) + (isOwn ? `, ${ratioText(work)}` : '');
    return [
      `<g${isOwn ? ' class="own"' : ''} transform="translate(0,${(i + 1) * ROW})">`,
      `<text y="14">${result.system.replace(/ [\d.]+$/, '')}</text>`,
      `<rect x="${BAR_START}" y="3" width="${length}" height="13"/>`,
      `<text x="${BAR_START + length + 5}" y="14">${label}</text></g>`,
    ].join('');
  });
  const hint = results[0].isDelay ? ' (shorter is better)' : '';
  return `<text y="14"><tspan class="title">${title}</tspan>${hint}</text>${bars.join('')}`;
}

function measuredWorks() {
  const all = benchResults().brokers.lines.flatMap((line) => line.figures ?? []);
  return [...new Set(all.map(({ work }) => work))].map((title) => ({
    title,
    results: all.filter(({ work }) => work === title),
  }));
}

function ownResult({ title, results }) {
  const result = results.find(({ ratio }) => ratio !== undefined);
  if (result === undefined) throw new Error(`bench/results.json: ${title} lacks hearsay or Redis`);
  return result;
}

function ratioText(work) {
  return `${tenths(ownResult(work).ratio)} ×`;
}

/** Ratios differ by up to a third between runs, so further digits would mean nothing. */
function tenths(value) {
  return Number(value).toFixed(1);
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

function valueText({ isDelay, value }) {
  return `${rounded(value)}${isDelay ? ' ms' : '/s'}`;
}

function rounded(value) {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}
