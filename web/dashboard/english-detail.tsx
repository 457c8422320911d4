import type { JSX } from 'preact';
import { language } from '../shared/language.ts';
import { Prose } from './prose.tsx';

/** A text of the agent, which speaks only English. A Chinese page shows it after a click. */
export function EnglishDetail({ text }: { text: string }): JSX.Element {
  const original = (
    <span lang="en">
      <Prose text={text} />
    </span>
  );
  if (language.value === 'en') return original;
  return (
    <details>
      <summary>详情（英文）</summary>
      {original}
    </details>
  );
}
