/** The findings of `hearsay status`, with the first one as the page's headline. */
import type { JSX } from 'preact';
import type { ClusterStatus } from '../../../src/agent/client/status/cluster-status.ts';
import { findings, type Finding } from '../../../src/agent/client/status/findings.ts';
import { language, textsOf } from '../../shared/language.ts';
import type { PolledAnswer } from '../agent/use-answer.ts';
import { LevelMark } from '../level-mark.tsx';
import { Problem } from '../problem.tsx';
import { Prose } from '../prose.tsx';
import { memberHref } from '../route.ts';
import { useBounded } from '../use-bounded.tsx';

const TEXTS = {
  en: {
    loading: 'Checking the cluster…',
    stale: "The cluster's health is unknown: there is no current report from the agent.",
  },
  zh: {
    loading: '正在检查集群……',
    stale: '集群状况未知：没有收到代理的最新报告。',
  },
};

export function Headline({
  lockProblem,
  summary,
}: {
  summary: PolledAnswer<ClusterStatus>;
  lockProblem: string | undefined;
}): JSX.Element {
  const { isStale, problem, value } = summary;
  const [first, ...rest] =
    value === undefined || isStale
      ? []
      : findings(
          { ...value, locksBlocked: value.locksBlocked ?? lockProblem ?? null },
          language.value,
        );
  const [shown, more] = useBounded(rest, FINDINGS_SHOWN);
  const level = first?.level ?? 'unknown';
  return (
    <section class={`panel headline ${level}`}>
      <h2>
        <LevelMark level={level} />
        {first ? (
          <Sentence finding={first} status={value} />
        ) : (
          textsOf(TEXTS)[isStale ? 'stale' : 'loading']
        )}
      </h2>
      <Problem error={problem} />
      <ul class="plain">
        {shown.map((finding, i) => (
          <li key={i}>
            <LevelMark level={finding.level} />
            <Sentence finding={finding} status={value} />
          </li>
        ))}
      </ul>
      {more}
    </section>
  );
}

function Sentence(props: { finding: Finding; status: ClusterStatus | undefined }): JSX.Element {
  const { member, service } = props.finding;
  // The reason for blocked locks is hearsay's own text.
  const text = <Prose text={props.finding.text} quoted={{ ...props.status, locksBlocked: null }} />;
  if (member !== undefined) return <a href={memberHref(member)}>{text}</a>;
  return service === undefined ? <span>{text}</span> : <a href="#/services">{text}</a>;
}

/** More lines would push the members out of sight. */
const FINDINGS_SHOWN = 6;
