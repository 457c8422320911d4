import type { JSX } from 'preact';
import { textsOf } from '../../shared/language.ts';
import { LineChart, type Line } from '../../shared/line-chart.tsx';
import { hasChart, samples } from '../agent/samples.ts';
import { ratesOf, type Counter } from '../agent/rates.ts';

const TEXTS = {
  en: {
    time: 'time',
    bytes: 'Bytes per second',
    received: 'received',
    sent: 'sent',
    probes: 'Probes per second',
    all: 'sent',
    answered: 'answered',
    failed: 'failed',
    health: 'Agent health score (0 is healthy, 8 is worst)',
    score: 'score',
    wait: 'Collecting data. Charts appear two seconds after you open the dashboard.',
  },
  zh: {
    time: '时间',
    bytes: '每秒字节数',
    received: '接收',
    sent: '发送',
    probes: '每秒探测次数',
    all: '发出',
    answered: '有回应',
    failed: '失败',
    health: '本代理的健康分数：0 为健康，8 为最差',
    score: '分数',
    wait: '正在收集数值。打开仪表板两秒钟后开始绘图。',
  },
};

export function TrafficPage(): JSX.Element {
  const texts = textsOf(TEXTS);
  if (!hasChart()) {
    return (
      <main tabIndex={-1}>
        <p class="panel quiet">{texts.wait}</p>
      </main>
    );
  }
  const health = samples.value.map((sample) => sample.health);
  const times = samples.value.map(({ at }) => at / 1000);
  return (
    <main tabIndex={-1}>
      <RateChart
        title={texts.bytes}
        lines={[
          { label: texts.received, colour: 'accent' },
          { label: texts.sent, colour: 'text', dashed: true },
        ]}
        counters={['bytesIn', 'bytesOut']}
      />
      <RateChart
        title={texts.probes}
        lines={[
          { label: texts.all, colour: 'text' },
          { label: texts.answered, colour: 'alive', dashed: true },
          { label: texts.failed, colour: 'dead' },
        ]}
        counters={['probes', 'answered', 'failed']}
      />
      <section class="panel">
        <h2>{texts.health}</h2>
        <LineChart
          label={texts.health}
          lines={[{ label: texts.score, colour: 'accent' }]}
          data={[times, health]}
          isTime
          xLabel={texts.time}
          yRange={[0, 8]}
        />
      </section>
    </main>
  );
}

function RateChart(props: { title: string; lines: Line[]; counters: Counter[] }): JSX.Element {
  const { title, lines, counters } = props;
  return (
    <section class="panel">
      <h2>{title}</h2>
      <LineChart
        label={title}
        lines={lines}
        data={ratesOf(samples.value, counters)}
        isTime
        xLabel={textsOf(TEXTS).time}
      />
    </section>
  );
}
