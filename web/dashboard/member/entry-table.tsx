import type { JSX } from 'preact';
import type { ListedEntry } from '../../../src/agent/client/messages.ts';
import { bytesText } from '../../../src/core/quantity-text.ts';
import { textsOf } from '../../shared/language.ts';

const TEXTS = {
  en: {
    key: 'Key',
    value: 'Value',
    missing: 'not received yet',
    bytes: (size: string) => `${size} of binary data`,
    more: (size: string) => `Show all ${size}`,
  },
  zh: {
    key: '键',
    value: '值',
    missing: '尚未收到',
    bytes: (size: string) => `${size}二进制数据`,
    more: (size: string) => `显示全部 ${size}`,
  },
};

/** Keys and values as text. Long values are cut until a click. */
export function EntryTable(props: {
  entries: readonly ListedEntry[];
  /** Buttons for a key. */
  actions?: (key: string) => JSX.Element;
}): JSX.Element {
  const { entries, actions } = props;
  const texts = textsOf(TEXTS);
  return (
    <table class="entries">
      <thead>
        <tr>
          <th>{texts.key}</th>
          <th>{texts.value}</th>
          {actions && <td />}
        </tr>
      </thead>
      <tbody>
        {entries.map((entry) => (
          <tr key={entry.key}>
            <td>
              <bdi>{entry.key}</bdi>
            </td>
            <td>
              <EntryValue entry={entry} />
            </td>
            {actions && <td>{actions(entry.key)}</td>}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function EntryValue({ entry: { base64, value } }: { entry: ListedEntry }): JSX.Element {
  const texts = textsOf(TEXTS);
  if (base64 !== undefined) {
    return <span class="quiet">{texts.bytes(bytesText(Math.floor(base64.length * 0.75), 3))}</span>;
  }
  if (value === undefined) return <span class="quiet">{texts.missing}</span>;
  const text = JSON.stringify(value, undefined, 1);
  // Keeps the spaces inside strings, so that a copy is the same value.
  if (text.length <= SHORT)
    return <code style={{ whiteSpace: 'pre-wrap' }}>{text.replaceAll(/\n */g, ' ')}</code>;
  return (
    <details>
      <summary>
        <code>{text.slice(0, SHORT)}…</code> {texts.more(bytesText(text.length, 3))}
      </summary>
      <pre>{text}</pre>
    </details>
  );
}

/** Characters of a value that are always shown. */
const SHORT = 200;
