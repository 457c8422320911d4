/** Values and their changes, as programs get them. */
import type { NodeId } from '../../../core/index.ts';
import { fromValue, type Content } from '../../kit/content.ts';
import type { StateEvent } from '../wire/env.ts';
import { wholeOf } from '../entries/content.ts';
import { bytesOf, isInline, lengthOf, type HeldValue } from '../entries/value.ts';

/** Emitted when a key changes in any member's state, including this node's. */
export type StateChange = {
  readonly type: 'state-changed';
  /** Name of the member. */
  readonly name: string;
  /** The key that has changed. */
  readonly key: string;
  /** The new value. Undefined if the key was deleted, or the member restarted or was forgotten. */
  readonly value: Content | undefined;
  /** The previous value; undefined if there was none. */
  readonly before: Content | undefined;
  /** Number of writes since the member last started; 0 if it has stopped or been forgotten. */
  readonly version: number;
};

/** Emitted when a key in the shared map changes. */
export type MapChange = {
  readonly type: 'map-changed';
  /** The key that has changed. */
  readonly key: string;
  /** The new value; undefined if the key no longer has one. */
  readonly value: Content | undefined;
  /** The previous value; undefined if there was none. */
  readonly before: Content | undefined;
  /** Time of the write according to the writer's clock, in ms since 1970. */
  readonly at: number | undefined;
  /** The writer's `nodeId`. Both `by` and `at` are undefined if this node has cleared its map. */
  readonly by: NodeId | undefined;
};

export function fromHeld(value: HeldValue): Content {
  if (isInline(value)) return fromValue(value);
  if (value.kind === 'bytes') return bytesOf(value); // A copy already.
  return fromValue({ kind: value.kind, bytes: wholeOf(value.content) });
}

/** The value of a change, without decoding it. Undefined for other events. */
export function heldValueOf(event: object): HeldValue | undefined {
  return (event as { readonly [HELD]?: HeldValues })[HELD]?.value;
}

/** Size of the key and the values of a change; 0 for other events. */
export function changeBytesOf(event: object): number {
  const held = (event as { readonly [HELD]?: HeldValues })[HELD];
  return held === undefined ? 0 : held.key.length + lengthOf(held.value) + lengthOf(held.before);
}

export function translateStateChange(event: EventOf<'state-changed'>): StateChange {
  const { type, name, key, version } = event;
  return withValues({ type, name, key, version }, event);
}

export function translateMapChange(event: EventOf<'map-changed'>): MapChange {
  const { type, key, stamp } = event;
  return withValues({ type, key, at: stamp?.wallMs, by: stamp?.by }, event);
}

type EventOf<T extends StateEvent['type']> = Extract<StateEvent, { type: T }>;
type Field = 'value' | 'before';
type HeldValues = Readonly<Record<Field, HeldValue | undefined> & { key: string }>;

/** Decodes values only when a listener reads them, because most events have no listener. */
function withValues<C extends object>(change: C, held: HeldValues): C & Pick<MapChange, Field> {
  Object.defineProperty(change, HELD, { value: held, configurable: true });
  Object.defineProperty(change, 'value', GETTERS.value);
  if (held.before !== undefined) Object.defineProperty(change, 'before', GETTERS.before);
  else (change as { before?: undefined }).before = undefined; // A getter costs ten times as much.
  return change as C & Pick<MapChange, Field>;
}

function getterOf(field: Field): PropertyDescriptor {
  return {
    enumerable: true,
    configurable: true,
    get(this: { readonly [HELD]: HeldValues }) {
      const value = this[HELD][field];
      return value && fromHeld(value);
    },
  };
}

const HELD = Symbol('held values');
/** Shared by all changes, because getters of its own make an object slow to create and collect. */
const GETTERS = { value: getterOf('value'), before: getterOf('before') };
