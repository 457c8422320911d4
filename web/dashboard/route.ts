/** Pages and their addresses, so that each page can be linked. */
import { signal } from '@preact/signals';
import type { Traced } from '../../src/features/topics/trace/traced-events.ts';

export type Route =
  | { readonly page: 'overview' | 'events' | 'map' | 'services' | 'locks' | 'traffic' | 'settings' }
  | { readonly page: 'traces'; readonly event?: EventId }
  | { readonly page: 'member'; readonly name: string };

/** Uses the publisher's ID instead of its name, because a restart resets `seq`. */
export type EventId = Pick<Traced, 'nodeId' | 'seq'>;

export const route = signal(routeOf(location.hash));
addEventListener('hashchange', () => (route.value = routeOf(location.hash)));

export function memberHref(name: string): string {
  return `#/members/${encodeURIComponent(name)}`;
}

export function traceHref({ nodeId, seq }: EventId): string {
  return `#/traces/${encodeURIComponent(nodeId)}/${seq}`;
}

export function routeOf(hash: string): Route {
  const [page, ...rest] = hash.replace(/^#\/?/, '').split('/').map(decoded);
  switch (page) {
    case 'members':
      return rest[0] ? { page: 'member', name: rest[0] } : { page: 'overview' };
    case 'traces':
      return rest[0] ? { page, event: { nodeId: rest[0], seq: Number(rest[1]) } } : { page };
    case 'events':
    case 'map':
    case 'services':
    case 'locks':
    case 'traffic':
    case 'settings':
      return { page };
    default:
      return { page: 'overview' };
  }
}

/** Returns the text as it is if a person has broken its escapes. */
function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
