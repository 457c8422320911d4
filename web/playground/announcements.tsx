import { useComputed } from '@preact/signals';
import type { JSX } from 'preact';
import { textsOf } from '../shared/language.ts';
import { nodesCutOff, shownRuns } from './playground.ts';

const TEXTS = {
  en: {
    cut: 'Network partitioned.',
    whole: 'Network connected.',
    known: 'Every running node knows.',
    unknown: '',
  },
  zh: { cut: '网络已断开。', whole: '网络正常。', known: '运行中的节点已全部知道。', unknown: '' },
};

/** Tells screen readers what others see in the picture. */
export function Announcements(): JSX.Element {
  const isCut = useComputed(() => nodesCutOff.value.length > 0);
  const isKnown = useComputed(
    () => shownRuns.value[0]!.session.frame.value.status.type === 'converged',
  );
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
