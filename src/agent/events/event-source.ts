/** What a resumable stream consists of, and its format. */
import type { Chunks } from '../transfers/body-writer.ts';
import { noticeJson } from '../transfers/stored-values.ts';

export interface Notice {
  readonly type: string;
}

export type Notices = AsyncIterable<Notice> & { return(): unknown };

export interface EventSource {
  /** Streams with the same key have the same events, and share their log. */
  readonly key: string;
  /** Set if the events depend on when the stream began, so that it needs a log of its own. */
  readonly isPrivate?: boolean;
  open(): Notices;
  includes?(notice: Notice): boolean;
  /** Without one, a client that has missed events gets `overflow`, and then the oldest one. */
  readonly snapshot?: Snapshot;
}

/** The present state, which comes first, and replaces the events that a client has missed. */
export interface Snapshot {
  /** Estimates its size. */
  bytes(): number;
  /** Resolves once it's complete, and so may replace what a client has. */
  whole?(): Promise<unknown>;
  /**
   * Later changes must not alter the result.
   *
   * @param missed 0 for a new client, and null if the number is unknown
   */
  take(missed: number | null): Iterable<Notice>;
}

export function overflowOf(missed: number | null): Notice & { readonly dropped: number | null } {
  return { type: 'overflow', dropped: missed };
}

/** Returns a server-sent event, which an `idLine` must follow. Its name is its `type`. */
export function eventFrame(notice: Notice, after = ''): string | Chunks {
  return noticeJson(`event: ${notice.type}\ndata: `, notice, `\n${after}`);
}

/** Ends an event. By itself, it only tells a client where to resume. */
export function idLine(id: string): string {
  return `id: ${id}\n\n`;
}
