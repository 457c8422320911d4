import type { JSX } from 'preact';
import { costText } from '../../src/lab/playground/answer-text.ts';
import { rivalPreset } from '../../src/lab/playground/rival.ts';
import { LIMITS, nodesMaxOf, type Question as Topic } from '../../src/lab/playground/settings.ts';
import { CopyButton } from '../shared/copy-button.tsx';
import { language, textsOf } from '../shared/language.ts';
import { NumberField } from '../shared/number-field.tsx';
import { currentLink } from './address.ts';
import { lossField } from './loss-field.ts';
import { change, rival, settings, shownRuns } from './playground.ts';
import { statusText } from './status-text.ts';
import {
  answer,
  answerLines,
  firstRunMs,
  isAnswerComplete,
  rivalAnswer,
  rivalFirstRunMs,
} from './survey.ts';

const TEXTS = {
  en: {
    nodes: 'Number of agents',
    loss: 'Packet loss in percent',
    between: ' agents, ',
    question: ' % loss: how long until they all hear about ',
    topic: 'Topic',
    news: 'an update',
    members: 'a crash',
    end: '?',
    copy: 'Copy as comment',
    progress: (seconds: string) => `The first run is at ${seconds} s.`,
  },
  zh: {
    nodes: '节点数',
    loss: '丢包率（百分比）',
    between: ' 个节点，丢包率 ',
    question: ' %：多久后所有节点都知道',
    topic: '主题',
    news: '一条消息',
    members: '有节点崩溃',
    end: '？',
    copy: '复制为注释',
    progress: (seconds: string) => `第一次运行已模拟 ${seconds} 秒。`,
  },
};

/** The question as a sentence with two inputs, and its answer. */
export function Question(): JSX.Element {
  const texts = textsOf(TEXTS);
  const { nodes, preset, question } = settings.value;
  const cost = answer.value && costText(answer.value, language.value);
  return (
    <section class="question">
      <h2>
        <NumberField
          label={texts.nodes}
          value={nodes}
          min={LIMITS.nodes[0]}
          max={nodesMaxOf(preset, question, rivalPreset(rival.value))}
          onChange={(value) => change({ nodes: value })}
        />
        {texts.between}
        <NumberField label={texts.loss} {...lossField()} />
        {texts.question}
        <span class="topic">
          <select
            aria-label={texts.topic}
            value={question}
            onChange={({ currentTarget }) => change({ question: currentTarget.value as Topic })}
          >
            <option value="news">{texts.news}</option>
            <option value="members">{texts.members}</option>
          </select>
          {texts.end}
        </span>
      </h2>
      <p class="answer">
        <span role="status" aria-busy={!isAnswerComplete.value}>
          {answerLines.value[0]}
        </span>
        {answer.value !== undefined && <CopyButton text={commentText}>{texts.copy}</CopyButton>}
      </p>
      <p class="quiet details">
        {cost ?? progressText(firstRunMs.value)} {rival.value === undefined && <ThisRun />}
      </p>
      {rival.value !== undefined && <RivalAnswer />}
    </section>
  );
}

function commentText(): string {
  return [...answerLines.value, currentLink()].map((line) => `// ${line}\n`).join('');
}

function RivalAnswer(): JSX.Element {
  const { value } = rivalAnswer;
  return (
    <p class="details">
      {answerLines.value[1]}{' '}
      <span class="quiet">
        {value ? costText(value, language.value) : progressText(rivalFirstRunMs.value)}
      </span>
    </p>
  );
}

function progressText(ms: number): string {
  return ms === 0 ? '' : textsOf(TEXTS).progress((ms / 1000).toFixed(1));
}

/** Describes the shown run, because the answer is about other runs, without added faults. */
function ThisRun(): JSX.Element {
  return <span>{statusText(shownRuns.value[0]!)}</span>;
}
