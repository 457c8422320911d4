/** Media type of binary HTTP bodies. Other bodies are JSON or event streams. */
export const BYTES_TYPE = 'application/octet-stream';
export const EVENTS_TYPE = 'text/event-stream';

/** Returns the type in a `Content-Type`: in lower case, without parameters (RFC 9110, 8.3.1). */
export function mediaTypeOf(header: string | null | undefined): string {
  return (header ?? '').split(';')[0]!.trim().toLowerCase();
}

/** The value of the `Prefer` header (RFC 7240) that asks for a status without calls. */
export const MINIMAL = 'return=minimal';
