import { useSignal } from '@preact/signals';
import type { JSX } from 'preact';
import { textsOf } from '../../shared/language.ts';
import { access, client, info } from '../agent/live-cluster.ts';
import { useAction } from '../agent/use-action.ts';
import { useAnswer } from '../agent/use-answer.ts';
import { Problem } from '../problem.tsx';
import { traceHref } from '../route.ts';
import { TraceTree } from './trace-tree.tsx';

const TEXTS = {
  en: {
    title: 'Traced events',
    about: 'A trace shows the path an event took to each member.',
    none: 'None yet. To publish one: hearsay event TOPIC VALUE --trace',
    forgotten: 'This agent no longer has that event. Select or publish another one.',
    publish: 'Publish a test event',
    topic: 'Topic',
    test: 'test',
    by: (origin: string, seq: number) => `event ${seq} from ${origin}`,
  },
  zh: {
    title: '被追踪的事件',
    about: '被追踪的事件会显示它经由哪条路径到达每个成员。',
    none: '还没有。发布一个：hearsay event 主题 值 --trace',
    forgotten: '本代理已不再知道这个事件。请选择或发布另一个。',
    publish: '发布测试事件',
    topic: '主题',
    test: '测试',
    by: (origin: string, seq: number) => `${origin} 的第 ${seq} 个事件`,
  },
};

export interface TracesPageProps {
  /** The chosen event. Default: the newest. */
  readonly origin?: string;
  readonly seq?: number;
}

export function TracesPage({ origin, seq }: TracesPageProps): JSX.Element {
  const texts = textsOf(TEXTS);
  const published = useSignal(0);
  const { value: traced = [], problem } = useAnswer(
    async () => client.traced(),
    [info.value, published.value],
  );
  const chosen = origin === undefined ? traced[0] : { origin, seq };
  const trace = useAnswer(async () => {
    return chosen === undefined
      ? undefined
      : client.trace({ origin: chosen.origin, seq: chosen.seq });
  }, [chosen?.origin, chosen?.seq]);
  const isKnown = traced.some(
    (event) => event.origin === chosen?.origin && event.seq === chosen.seq,
  );
  return (
    <main tabIndex={-1} class="traces">
      <section class="panel">
        <h2>{texts.title}</h2>
        <p class="quiet">{traced.length === 0 ? texts.none : texts.about}</p>
        {access.value.role !== 'read' && <PublishForm onPublished={() => published.value++} />}
        <ul class="plain">
          {traced.map((event) => (
            <li key={`${event.nodeId} ${event.seq}`}>
              <a
                href={traceHref(event.origin, event.seq)}
                aria-current={
                  event.origin === chosen?.origin && event.seq === chosen.seq ? 'true' : undefined
                }
              >
                <bdi>{event.topic}</bdi>
              </a>{' '}
              <span class="quiet">{texts.by(event.origin, event.seq)}</span>
            </li>
          ))}
        </ul>
      </section>
      <div>
        {isKnown || trace.problem === undefined ? (
          <Problem error={trace.problem ?? problem} />
        ) : (
          <p class="panel">{texts.forgotten}</p>
        )}
        {trace.value !== undefined && <TraceTree trace={trace.value} />}
      </div>
    </main>
  );
}

function PublishForm({ onPublished }: { onPublished: () => void }): JSX.Element {
  const texts = textsOf(TEXTS);
  const topic = useSignal(texts.test);
  const publish = useAction(async () => {
    await client.publish(topic.value, { value: 'from the dashboard', trace: true });
    location.hash = '#/traces';
    onPublished();
  });
  return (
    <form class="row" onSubmit={publish.run}>
      <label>
        {texts.topic}{' '}
        <input
          value={topic.value}
          onInput={(event) => (topic.value = event.currentTarget.value)}
          required
        />
      </label>
      <button disabled={publish.isRunning}>{texts.publish}</button>
      <Problem error={publish.problem} />
    </form>
  );
}
