import type { JSX } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { ListedMember } from '../../../src/agent/client/messages.ts';
import { textsOf } from '../../shared/language.ts';
import { LineChart } from '../../shared/line-chart.tsx';

const TEXTS = {
  en: {
    label: 'Probe round-trip times since you opened this page (ms)',
    line: 'ms',
    time: 'time',
    wait: 'The chart appears after two probes. This agent probes one member per second.',
  },
  zh: {
    label: '打开此页以来探测的往返时间（毫秒）',
    line: '毫秒',
    time: '时间',
    wait: '两次探测之后开始绘图。本代理每秒探测一个成员。',
  },
};

/** Collects the round trip of each probe while the page is open. */
export function RoundTrips({ probe }: { probe: ListedMember['probe'] }): JSX.Element {
  const texts = textsOf(TEXTS);
  const [data, setData] = useState<[number[], number[]]>([[], []]);
  const { at, path, rttLastMs } = probe ?? {};
  useEffect(() => {
    if (at === undefined || rttLastMs === undefined || path !== 'direct') return;
    setData(([times, values]) => [
      [...times, at / 1000].slice(-POINTS_MAX),
      [...values, rttLastMs].slice(-POINTS_MAX),
    ]);
  }, [at]);
  if (data[0].length < 2) return <p class="quiet">{texts.wait}</p>;
  return (
    <LineChart
      label={texts.label}
      lines={[{ label: texts.line, colour: 'accent' }]}
      data={data}
      isTime
      xLabel={texts.time}
      height={140}
    />
  );
}

const POINTS_MAX = 500;
