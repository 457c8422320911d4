import { isInline, type HeldValue } from '../../features/state/value.ts';
import { equalTags } from '../../membership/members/member-info.ts';
import type { HostEvent } from '../../core/index.ts';
import { rejectionReason } from '../../membership/identity/identity-faults.ts';
import type { HearsayEvent } from '../../membership/events.ts';
import { fromValue } from '../../features/kit/content.ts';
import type { EventListeners } from './event-listeners.ts';
import type { ClusterEvent, ClusterEventOf } from './events.ts';
import { publicMember, type Member } from '../../membership/api/member.ts';

/** Translates the events of the protocol and the host to those of the API, for one instance. */
export class EventTranslator {
  /** The accusers in earlier events, by the name of the suspected member. */
  readonly #accusers = new Map<string, ReadonlySet<string>>();
  readonly #self: string;
  readonly #listeners: Pick<EventListeners, 'emit'>;

  /** @param self name of the local node */
  constructor(self: string, listeners: Pick<EventListeners, 'emit'>) {
    this.#self = self;
    this.#listeners = listeners;
  }

  readonly handleEvent = (event: HearsayEvent | HostEvent): void => {
    const translated = this.translate(event);
    if (translated !== undefined) this.#listeners.emit(translated);
  };

  /** Returns undefined for an internal event. */
  translate(event: HearsayEvent | HostEvent): ClusterEvent | undefined {
    switch (event.type) {
      case 'member-suspected':
        return this.#translateSuspicion(event);
      case 'member-joined':
      case 'member-left':
      case 'member-evicted':
        this.#accusers.delete(event.member.name);
        return { type: event.type, member: publicMember(event.member) };
      case 'member-failed':
        this.#accusers.delete(event.member.name);
        return { ...event, member: publicMember(event.member) };
      case 'member-refuted':
        this.#accusers.delete(event.member.name);
        return { type: event.type, ...memberAndBefore(event), afterMs: event.afterMs };
      case 'member-rejoined': {
        this.#accusers.delete(event.member.name);
        const why = event.before.nodeId === event.member.nodeId ? 'returned' : 'restarted';
        return { type: event.type, ...memberAndBefore(event), why };
      }
      case 'member-updated': {
        const members = memberAndBefore(event);
        return { type: event.type, ...members, changed: changedFields(members) };
      }
      case 'member-unsound':
      case 'member-sound':
        return { type: event.type, member: publicMember(event.member) };
      case 'zone-lost':
      case 'zone-returned':
      case 'accused':
      case 'name-conflict':
      case 'isolated':
      case 'joined':
      case 'slept':
      case 'rejected':
      case 'streams-blocked':
      case 'saving-blocked':
        return event;
      case 'start-refused': {
        const { from: source, count } = event;
        return { type: 'rejected', reason: 'start-in-future', source, count };
      }
      case 'identity-rejected': {
        const { fault, from: source, isSender, count } = event;
        return { type: 'rejected', reason: rejectionReason(fault, isSender), source, count };
      }
      case 'own-address-claimed':
        return { type: 'rejected', reason: 'own-address', source: event.name, count: 1 };
      case 'state-changed':
        return translateStateChange(event);
      case 'map-changed':
        return translateMapChange(event);
      case 'value-refused':
        return event;
      case 'stamp-refused': {
        const { from: source, ...rest } = event;
        return { ...rest, source };
      }
      default: // The other classes of this folder listen for the rest themselves.
        return undefined;
    }
  }

  #translateSuspicion(event: Extract<HearsayEvent, { type: 'member-suspected' }>): ClusterEvent {
    const { member, accusers } = event;
    const knownAccusers = event.again ? this.#accusers.get(member.name) : undefined;
    const names = accusers.map(({ by }) => by);
    this.#accusers.set(member.name, new Set(names));
    const newAccuser = names.find((name) => knownAccusers?.has(name) !== true) ?? names[0] ?? '';
    const accuser = event.path === undefined ? newAccuser : this.#self;
    return { ...event, member: publicMember(member), accuser };
  }
}

/** Size of the large values in an event. Small ones count as 0. */
export function largeBytesOf(event: object): number {
  return LARGE_BYTES.get(event) ?? 0;
}

const LARGE_BYTES = new WeakMap<object, number>();

export function withLargeBytes<E extends object>(
  event: E,
  values: readonly (HeldValue | undefined)[],
): E {
  let bytes = 0;
  for (const value of values) if (value !== undefined && !isInline(value)) bytes += value.length;
  if (bytes > 0) LARGE_BYTES.set(event, bytes);
  return event;
}

/** Decodes values only when a listener reads them, because most events have no listener. */
function translateStateChange({
  value,
  before,
  ...event
}: Extract<HearsayEvent, { type: 'state-changed' }>): ClusterEventOf<'state-changed'> {
  const change: ClusterEventOf<'state-changed'> = {
    ...event,
    get value() {
      return value && fromValue(value);
    },
    get before() {
      return before && fromValue(before);
    },
  };
  return withLargeBytes(change, [value, before]);
}

function translateMapChange({
  key,
  value,
  before,
  stamp,
}: Extract<HearsayEvent, { type: 'map-changed' }>): ClusterEventOf<'map-changed'> {
  const change: ClusterEventOf<'map-changed'> = {
    type: 'map-changed',
    key,
    get value() {
      return value && fromValue(value);
    },
    get before() {
      return before && fromValue(before);
    },
    at: stamp?.wallMs,
    by: stamp?.by,
  };
  return withLargeBytes(change, [value, before]);
}

interface MemberAndBefore {
  readonly member: Member;
  readonly before: Member;
}

function memberAndBefore(
  event: Extract<HearsayEvent, { type: 'member-updated' | 'member-rejoined' | 'member-refuted' }>,
): MemberAndBefore {
  return { member: publicMember(event.member), before: publicMember(event.before) };
}

function changedFields({ member, before }: MemberAndBefore): ('address' | 'streams' | 'tags')[] {
  return (['address', 'streams', 'tags'] as const).filter((field) =>
    field === 'tags' ? !equalTags(member.tags, before.tags) : member[field] !== before[field],
  );
}
