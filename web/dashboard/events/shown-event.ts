import type { AgentEvent } from '../../../src/agent/client/messages.ts';

export type ShownEvent = Exclude<AgentEvent, { readonly type: 'snapshot' }>;
type EventType = ShownEvent['type'];
type EventOf<T extends EventType> = Extract<ShownEvent, { readonly type: T }>;

type Suspicion = EventOf<'member-suspected'>;
export type Accusation = Suspicion['accusers'][number];
export type ProbePath = NonNullable<Suspicion['path']>;

/** Fields that a text needs, if history entries have only these. */
interface TextFields {
  readonly 'member-joined': {
    readonly address: string;
    readonly runningSince?: number | undefined;
  };
  readonly 'member-rejoined': Pick<EventOf<'member-rejoined'>, 'why'> & {
    readonly before: { readonly status: string };
  };
  readonly 'member-suspected': Pick<Suspicion, 'accuser' | 'accusers' | 'path' | 'outage'>;
  readonly 'member-refuted': Pick<EventOf<'member-refuted'>, 'afterMs' | 'withdrawn'>;
  readonly 'member-failed': Pick<
    EventOf<'member-failed'>,
    'accusers' | 'own' | 'afterMs' | 'outage'
  >;
  readonly 'member-updated': Pick<EventOf<'member-updated'>, 'changed'>;
  readonly slept: Pick<EventOf<'slept'>, 'forMs'>;
}

/** Texts of one language, without the subject of the event. */
export type EventTexts = {
  readonly [T in EventType]: (
    event: T extends keyof TextFields ? TextFields[T] : EventOf<T>,
  ) => string;
};
