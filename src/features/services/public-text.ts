import { readThrown } from '../../core/logger.ts';
import { withoutNamedSecrets } from '../../core/without-secrets.ts';
import { WHY_LENGTH_MAX } from './instance.ts';

/** Describes the error of a check or a handler for all members. Empty if it has no message. */
export function publicText(error: unknown): string {
  const [own = '', inner = ''] = readThrown(error, (thrown) =>
    [thrown, (Object(thrown) as { readonly cause?: unknown }).cause].map(messageOf),
  );
  const text = own.includes(inner) ? own : [own, inner].filter(Boolean).join(': ');
  // A secret that is cut off has lost its form.
  return withoutNamedSecrets(text.slice(0, 20 * WHY_LENGTH_MAX)).slice(0, WHY_LENGTH_MAX);
}

/** The class and code of an error. Unlike its message, they don't quote the handler's input. */
export function kindOf(error: unknown): string {
  const names = readThrown(error, (thrown) =>
    thrown instanceof Error ? [thrown.constructor.name, (thrown as { code?: unknown }).code] : [],
  );
  const words = names.filter((name) => typeof name === 'string' || typeof name === 'number');
  return words.filter((word) => /^[\w.-]{1,48}$/.test(String(word))).join(' ');
}

function messageOf(error: unknown): string | undefined {
  const { message, code } = Object(error) as Record<string, unknown>;
  return [error, message, code]
    .find((text): text is string => typeof text === 'string' && text !== '')
    ?.trim();
}
