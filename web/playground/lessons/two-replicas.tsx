/** Plays one exchange: the tables of two replicas, and the messages between them. */
import type { JSX } from 'preact';
import { keyExchange, type KeyMessage } from '../../../src/lab/playground/lessons/key-exchange.ts';
import { textsOf } from '../../shared/language.ts';
import { useModelTime, type ModelProps } from './model-player.ts';

const TEXTS = {
  en: { outdated: 'stale', digest: 'digest', entries: 'values', wanted: 'wants' },
  zh: { outdated: '过时', digest: '摘要', entries: '数据', wanted: '索要' },
};

export function TwoReplicas({ children, choice }: ModelProps): JSX.Element {
  const { messages, states } = keyExchange(choice);
  const time = useModelTime(choice, messages.length);
  const replicas = states[Math.floor(time)]!;
  return (
    <div class="stage">
      <section class="panel nodes">
        <div class="replicas">
          {replicas.map((entries, node) => (
            <section key={node}>
              <h3>n{node}</h3>
              {entries.map(({ key, value, version }, i) => (
                <p key={key} class={version > states[0]![node]![i]!.version ? 'updated' : ''}>
                  {key}={value} v{version}{' '}
                  {version < replicas[1 - node]![i]!.version && (
                    <small class="is-suspect">{textsOf(TEXTS).outdated}</small>
                  )}
                </p>
              ))}
            </section>
          ))}
          <ol>
            {messages.slice(0, Math.ceil(time)).map((message, i) => (
              <li key={i} data-from={message.from}>
                <Contents {...message} />
                <div class="arrow" style={{ width: `${100 * Math.min(1, time - i)}%` }} />
              </li>
            ))}
          </ol>
        </div>
        {children}
      </section>
    </div>
  );
}

function Contents({ digest, entries, wanted }: KeyMessage): JSX.Element {
  const texts = textsOf(TEXTS);
  const part = (title: string, items: readonly string[] | undefined): JSX.Element | undefined =>
    items && (
      <p>
        <strong>{title}</strong>
        {items.map((item) => (
          <span key={item}>{item}</span>
        ))}
      </p>
    );
  return (
    <>
      {part(
        texts.digest,
        digest?.map(({ key, version }) => `${key} v${version}`),
      )}
      {part(
        texts.entries,
        entries?.map(({ key, value, version }) => `${key}=${value} v${version}`),
      )}
      {part(texts.wanted, wanted)}
    </>
  );
}
