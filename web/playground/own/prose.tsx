import type { JSX } from 'preact';

/** One of the page's own texts, with `commands` set as code. Not for users' text. */
export function Prose({ text }: { readonly text: string }): JSX.Element {
  return (
    <>{text.split('`').map((part, i) => (i % 2 === 0 ? part : <code key={i}>{part}</code>))}</>
  );
}
