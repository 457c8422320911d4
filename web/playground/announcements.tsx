import { useComputed } from '@preact/signals';
import type { JSX } from 'preact';
import { textsOf } from '../shared/language.ts';
import { nodesCutOff, secondsUntilKnown, shownRuns } from './playground.ts';

const TEXTS = {
  en: {
    cut: 'Network partitioned.',
    whole: 'Network connected.',
    known: 'Every node knows.',
    unknown: '',
  },
  zh: { cut: '网络已断开。', whole: '网络正常。', known: '已全部知道。', unknown: '' },
};

/** Tells screen readers what others see in the picture. */
export function Announcements(): JSX.Element {
  const isCut = useComputed(() => nodesCutOff().length > 0);
  const isKnown = useComputed(() => secondsUntilKnown(shownRuns.value[0]!) !== undefined);
  const texts = textsOf(TEXTS);
  return (
    <>
      <span class="spoken" role="status">
        {isCut.value ? texts.cut : texts.whole}
      </span>
      <span class="spoken" role="status">
        {isKnown.value ? texts.known : texts.unknown}
      </span>
    </>
  );
}
