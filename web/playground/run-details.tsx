import type { JSX } from 'preact';
import { CopyButton } from '../shared/copy-button.tsx';
import { textsOf } from '../shared/language.ts';
import { currentLink } from './address.ts';
import { downloadCurve, downloadPicture, downloadScenario } from './download.ts';
import { FoldedPanel } from './folded-panel.tsx';
import { finishRuns, isFinishing, shownRuns } from './playground.ts';
import { runTitle } from './titles.ts';

const TEXTS = {
  en: {
    title: 'Share this run: link, trace hash, files',
    link: 'Copy link',
    explained: 'The link reproduces this run in any browser.',
    hash: 'Trace hash',
    compute: 'Compute now',
    finishing: 'Simulating the rest of the run…',
    copy: 'Copy trace hash',
    picture: 'Image (PNG)',
    curve: 'Curve (CSV)',
    scenario: 'Scenario file',
    replay: 'runs it in Node.js and prints the same hash.',
  },
  zh: {
    title: '分享这次运行：链接、轨迹哈希、文件',
    link: '复制链接',
    explained: '同一链接在任何浏览器中都得到同样的运行。',
    hash: '轨迹哈希',
    compute: '立即计算',
    finishing: '正在模拟剩余部分…',
    copy: '复制轨迹哈希',
    picture: '图片 (PNG)',
    curve: '曲线 (CSV)',
    scenario: '场景文件',
    replay: '可在 Node.js 中运行它，并输出相同的哈希。',
  },
};

/** What people take away from a run: link, hash and files. */
export function RunDetails(): JSX.Element {
  const texts = textsOf(TEXTS);
  const [run] = shownRuns.value;
  const { hasEnded, traceHash } = run!.session.progress.value;
  return (
    <FoldedPanel title={texts.title}>
      <p class="row">
        <CopyButton text={currentLink}>{texts.link}</CopyButton>
        <span class="quiet">{texts.explained}</span>
      </p>
      <p class="row">
        {texts.hash}:
        {hasEnded ? (
          <>
            <code data-testid="trace-hash">{traceHash}</code>
            <CopyButton text={() => traceHash}>{texts.copy}</CopyButton>
          </>
        ) : (
          <button onClick={() => void finishRuns()}>{texts.compute}</button>
        )}
      </p>
      <p class="row">
        <button onClick={() => void downloadPicture()}>{texts.picture}</button>
        <button onClick={() => void downloadCurve()}>{texts.curve}</button>
        {shownRuns.value.map((one, i) => (
          <button key={i} onClick={() => void downloadScenario(one)}>
            {texts.scenario}
            {i > 0 && ` (${runTitle(one)})`}
          </button>
        ))}
        <span class="quiet">
          <code>hearsay sim run FILE --runs 1</code> {texts.replay}
        </span>
      </p>
      <p role="status">{isFinishing.value && texts.finishing}</p>
    </FoldedPanel>
  );
}
