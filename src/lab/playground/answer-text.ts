import type { SurveyResult } from './answer.ts';

type Texts = Readonly<Record<'en' | 'zh', (answer: SurveyResult) => string>>;

/** Says an answer in one or two sentences. */
export function answerText(answer: SurveyResult, language: keyof Texts = 'en'): string {
  const suspicions = answer.falseSuspicions > 0 ? SUSPICIONS[language](answer) : '';
  return ANSWERS[language](answer) + suspicions;
}

/** Says what the answer costs. */
export function costText(answer: SurveyResult, language: keyof Texts = 'en'): string {
  return COSTS[language](answer);
}

const ANSWERS: Texts = {
  en({ completeRuns, medianMs, missedMax, nodes, question, runs, worstMs }) {
    const isNews = question === 'news';
    const all = isNews ? `all ${count(nodes)} nodes` : `all ${count(nodes - 1)} other nodes`;
    const know = isNews ? 'get the update' : 'detect the crash';
    const missed = count(missedMax);
    if (medianMs === undefined || worstMs === undefined) {
      return isNews
        ? `Gossip alone never reaches ${all}: it misses up to ${missed}.`
        : `Not ${all} ${know} within a minute: up to ${missed} take longer.`;
    }
    if (completeRuns === runs) {
      const worst = runs === 1 ? ' (1 run)' : ` (worst of ${runs} runs: ${seconds(worstMs)} s)`;
      return `${capitalized(all)} ${know} in ${seconds(medianMs)} s${worst}.`;
    }
    const often = `in only ${completeRuns} of ${runs} runs, taking ${seconds(medianMs)} s`;
    const worst = isNews ? `gossip misses ${missed}` : `it takes ${missed} of them over a minute`;
    return `${capitalized(all)} ${know} ${often}. In the worst run, ${worst}.`;
  },
  zh({ completeRuns, medianMs, missedMax, nodes, question, runs, worstMs }) {
    const isNews = question === 'news';
    const all = isNews ? `全部 ${count(nodes)} 个节点` : `其余 ${count(nodes - 1)} 个节点全部`;
    const know = isNews ? '获知' : '得知故障';
    const missed = `${count(missedMax)} 个`;
    if (medianMs === undefined || worstMs === undefined) {
      return isNews
        ? `仅靠 gossip 无法让${all}获知：最多漏掉 ${missed}。`
        : `总有节点一分钟后仍未${know}：最多 ${missed}。`;
    }
    if (completeRuns === runs) {
      const worst = runs === 1 ? '（1 次运行）' : `；${runs} 次运行中最慢 ${seconds(worstMs)} 秒`;
      return `${seconds(medianMs)} 秒后${all}${know}${worst}。`;
    }
    const often = `${runs} 次运行中只有 ${completeRuns} 次${all}${know}`;
    const worst = isNews ? `，gossip 漏掉 ${missed}` : `有 ${missed}一分钟后仍未${know}`;
    return `${often}，用时 ${seconds(medianMs)} 秒。最差时${worst}。`;
  },
};

const SUSPICIONS: Texts = {
  en: ({ falseSuspicions, runs }) =>
    ` A live node was falsely suspected in ${falseSuspicions} of ${runs} runs.`,
  zh: ({ falseSuspicions, runs }) => `${runs} 次运行中有 ${falseSuspicions} 次误疑正常节点。`,
};

/** The size of news depends on what it is, so only its messages count. */
const COSTS: Texts = {
  en({ bytesPerNode, messagesPerNode, question }) {
    const sent = `${amount(messagesPerNode)} messages`;
    const size = question === 'news' ? '' : ` (${amount(bytesPerNode / 1000)} kB)`;
    return `In that time, each node sends ${sent}${size} on average.`;
  },
  zh({ bytesPerNode, messagesPerNode, question }) {
    const size = question === 'news' ? '' : `（${amount(bytesPerNode / 1000)} kB）`;
    return `在此期间，每个节点平均发送 ${amount(messagesPerNode)} 条消息${size}。`;
  },
};

function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** With one decimal, or none from 100 s on. */
function seconds(ms: number): string {
  return (ms / 1000).toFixed(ms < 99_950 ? 1 : 0);
}

/** With one decimal below 10. */
function amount(value: number): string {
  return value < 9.95 ? value.toFixed(1) : count(Math.round(value));
}

/** With commas between thousands. */
export function count(value: number): string {
  return String(value).replace(/\B(?=(\d{3})+$)/g, ',');
}
