import type { JSX } from 'preact';

/**
 * A sentence of hearsay's, with its `commands` and `options` as code.
 *
 * `quoted` is the data that the sentence can quote, such as names and errors. Backticks that come
 * from there stay as they are.
 */
export function Prose({ quoted = '', text }: { text: string; quoted?: unknown }): JSX.Element {
  const isQuoted = (span: string): boolean => JSON.stringify(quoted).includes(span.split(' ')[0]!);
  return (
    <>
      {text
        .split(CODE_SPAN)
        .map((part, i) =>
          i % 2 === 0 || isQuoted(part) ? part : <code key={i}>{part.slice(1, -1)}</code>,
        )}
    </>
  );
}

/** Doesn't start inside a word or directly after a quotation mark. */
const CODE_SPAN = /(?<![\w"])(`[\w-][\w .=-]*`)/;
