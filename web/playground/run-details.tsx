import type { JSX } from 'preact';
import { CopyButton } from '../shared/copy-button.tsx';
import { textsOf } from '../shared/language.ts';
import { currentLink } from './address.ts';
import { downloadCurve, downloadPicture, downloadScenario } from './download.ts';
import { FoldedPanel } from './folded-panel.tsx';
import { finishRuns, isFinishing, shownRuns, type ShownRun } from './playground.ts';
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
  return (
    <FoldedPanel title={texts.title}>
      <p class="row">
        <CopyButton text={currentLink}>{texts.link}</CopyButton>
        <span class="quiet">{texts.explained}</span>
      </p>
      {shownRuns.value.map((run, i) => (
        <TraceHash key={i} run={run} />
      ))}
      <p class="row">
        <button onClick={() => void downloadPicture()}>{texts.picture}</button>
        <button onClick={() => void downloadCurve()}>{texts.curve}</button>
        {shownRuns.value.map((one, i) => (
          <button key={i} onClick={() => void downloadScenario(one)}>
            {labelFor(one, texts.scenario)}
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

function TraceHash({ run }: { readonly run: ShownRun }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { hasEnded, traceHash } = run.session.progress.value;
  return (
    <p class="row">
      {labelFor(run, texts.hash)}:
      {hasEnded ? (
        <>
          <code data-testid="trace-hash">{traceHash}</code>
          <CopyButton text={() => traceHash}>{texts.copy}</CopyButton>
        </>
      ) : (
        <button onClick={() => void finishRuns()}>{texts.compute}</button>
      )}
    </p>
  );
}

/** Names the run if there are two. */
function labelFor(run: ShownRun, label: string): string {
  return shownRuns.value.length > 1 ? `${label} (${runTitle(run)})` : label;
}
