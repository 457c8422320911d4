import { equalTags } from '../../membership/members/member-info.ts';
import { rejectionReason } from '../../membership/trust/identity-faults.ts';
import type { HearsayEvent } from '../protocol/features.ts';
import type { EventListeners } from './event-listeners.ts';
import { EVENT_LEVELS } from './event-types.ts';
import type { ClusterEvent, ClusterEventType } from './events.ts';
import { publicMember, type Member } from '../../membership/api/member.ts';
import { tagsBytes } from '../../membership/wire/tags.ts';
import {
  changeBytesOf,
  translateMapChange,
  translateStateChange,
} from '../../features/state/api/changes.ts';
import type { EventRouter, NodeEvent } from '../../membership/api/node-handle.ts';

/** The events that programs get. The others belong to the API class of a feature. */
const TRANSLATED = [
  ...(Object.keys(EVENT_LEVELS) as ClusterEventType[]),
  'start-refused',
  'identity-rejected',
  'own-address-claimed',
] as const;
type Translated = Extract<HearsayEvent | NodeEvent, { type: (typeof TRANSLATED)[number] }>;

/** Translates the events of the protocol and the host to those of the API. */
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

  listenTo(events: EventRouter<HearsayEvent | NodeEvent>): void {
    events.on('instance-opened', () => this.#accusers.clear());
    events.on(TRANSLATED as readonly Translated['type'][], (event) =>
      this.#listeners.emit(this.translate(event)),
    );
  }

  translate(event: Translated): ClusterEvent {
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
        return { ...event, ...memberAndBefore(event) };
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
      case 'stamp-refused': {
        const { from: source, ...rest } = event;
        return { ...rest, source };
      }
      default:
        return event;
    }
  }

  #translateSuspicion(event: Extract<HearsayEvent, { type: 'member-suspected' }>): ClusterEvent {
    const { member, accusers } = event;
    const knownAccusers = event.again ? this.#accusers.get(member.name) : undefined;
    const names = accusers.map(({ by }) => by);
    this.#accusers.set(member.name, new Set(names));
    const newAccuser =
      names.find((name) => knownAccusers?.has(name) !== true) ?? names[0] ?? this.#self;
    const accuser = event.path === undefined ? newAccuser : this.#self;
    return { ...event, member: publicMember(member), accuser };
  }
}

/** Size of the values or tags that an event keeps in memory. Other events share their tags. */
export function eventBytesOf(event: ClusterEvent): number {
  const hasNewTags = ['member-joined', 'member-rejoined', 'member-updated'].includes(event.type);
  return hasNewTags && 'member' in event ? tagsBytes(event.member.tags) : changeBytesOf(event);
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
