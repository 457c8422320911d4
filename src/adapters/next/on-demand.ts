/** Recognizes the internal request with which `res.revalidate()` renders a page again. */

/** `if-generated` stands for the option `unstable_onlyGenerated`. */
export type OnDemand = 'always' | 'if-generated';

/** @param server the settings that Next.js passes to the handler of one request */
export function onDemandOf(server: object): OnDemand | undefined {
  const { _requestHeaders: headers = {} } = server as Server;
  // Any client can send the header, but only Next.js knows its value.
  const secret = (globalThis as Globals)['__incrementalCache']?.previewProps?.previewModeId;
  if (secret === undefined || headers[HEADER] !== secret) return undefined;
  return `${HEADER}-if-generated` in headers ? 'if-generated' : 'always';
}

interface Server {
  readonly _requestHeaders?: Readonly<Record<string, unknown>>;
}

interface Globals {
  readonly __incrementalCache?: { readonly previewProps?: { readonly previewModeId?: string } };
}

const HEADER = 'x-prerender-revalidate';
