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

function messageOf(error: unknown): string | undefined {
  const { message, code } = Object(error) as Record<string, unknown>;
  return [error, message, code]
    .find((text): text is string => typeof text === 'string' && text !== '')
    ?.trim();
}
