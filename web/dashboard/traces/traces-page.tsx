import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { HearsayError, type ErrorCode } from '../../../src/core/index.ts';
import type { Json } from '../../../src/features/kit/content.ts';
import type { Traced } from '../../../src/features/topics/trace/traced-events.ts';
import { textsOf } from '../../shared/language.ts';
import { access, client, info, members } from '../agent/live-cluster.ts';
import { useAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { Prose } from '../prose.tsx';
import { traceHref, type EventId } from '../route.ts';
import { ValueForm } from '../value-form.tsx';
import { TraceTree } from './trace-tree.tsx';

const TEXTS = {
  en: {
    title: 'Traced events',
    about: 'A trace shows the path an event took to each member.',
    none: 'None yet. To publish one: `hearsay event TOPIC VALUE --trace`',
    missing: 'This agent has no trace of that event. It keeps only recent ones.',
    publish: 'Publish',
    topic: 'Topic',
    real: "An event that you publish here reaches the topic's real subscribers and hooks.",
    by: (origin: string, seq: number) => `event ${seq} from ${origin}`,
    restarted: ', before it restarted',
  },
  zh: {
    title: '被追踪的事件',
    about: '被追踪的事件会显示它经由哪条路径到达每个成员。',
    none: '还没有。发布一个：`hearsay event TOPIC VALUE --trace`',
    missing: '本代理没有这个事件的追踪记录。它只保留最近的记录。',
    publish: '发布',
    topic: '主题',
    real: '在这里发布的事件会送达该主题真实的订阅者和钩子。',
    by: (origin: string, seq: number) => `${origin} 的第 ${seq} 个事件`,
    restarted: '（重启之前）',
  },
};

/** Shows the tree of the linked event or, by default, of the newest. */
export function TracesPage({ linked }: { linked: EventId | undefined }): JSX.Element {
  const texts = textsOf(TEXTS);
  const published = useSignal(0);
  const { value: traced, problem } = useAnswer(
    async () => client.traced(),
    [info.value, published.value],
  );
  const chosen = linked ?? traced?.[0];
  const publish = async (topic: string, value: Json): Promise<void> => {
    await client.publish(topic, { value, trace: true });
    location.hash = '#/traces';
    published.value++;
  };
  return (
    <main tabIndex={-1} class="traces">
      <section class="panel">
        <h2>{texts.title}</h2>
        <p class="quiet">
          <Prose text={traced?.length === 0 ? texts.none : texts.about} />
        </p>
        {access.value.role !== 'read' && (
          <>
            <p class="quiet">{texts.real}</p>
            <ValueForm nameLabel={texts.topic} buttonLabel={texts.publish} send={publish} />
          </>
        )}
        <ul class="plain">
          {traced?.map((event) => (
            <EventLink key={traceHref(event)} event={event} chosen={chosen} />
          ))}
        </ul>
      </section>
      <div>
        <Problem error={problem} />
        {chosen && <ChosenTrace key={traceHref(chosen)} {...chosen} />}
      </div>
    </main>
  );
}

function EventLink({ chosen, event }: { event: Traced; chosen: EventId | undefined }): JSX.Element {
  const texts = textsOf(TEXTS);
  const { nodeId, origin, seq, topic } = event;
  const href = traceHref(event);
  const hasRestarted = (members.value.get(origin)?.nodeId ?? nodeId) !== nodeId;
  return (
    <li>
      <a href={href} aria-current={chosen && traceHref(chosen) === href ? 'true' : undefined}>
        <bdi>{topic}</bdi>
      </a>{' '}
      <span class="quiet">
        {texts.by(origin, seq)}
        {hasRestarted && texts.restarted}
      </span>
    </li>
  );
}

/** Needs a `key`, so that it never shows the previous event's tree or error. */
function ChosenTrace({ nodeId, seq }: EventId): JSX.Element {
  const { problem, value } = useAnswer(async () => client.trace({ nodeId, seq }), []);
  if (problem instanceof HearsayError && MISSING.has(problem.code))
    return <div class="panel">{textsOf(TEXTS).missing}</div>;
  return value === undefined ? <Problem error={problem} /> : <TraceTree trace={value} />;
}

/** A mistyped link causes BAD_OPTION. */
const MISSING: ReadonlySet<ErrorCode> = new Set(['NO_SUCH_TRACE', 'BAD_OPTION']);
