/** The values of the entries in the table, and the events when they change. */
import type { Content } from '../../../core/index.ts';
import type { FeatureView } from '../../../membership/list/feature-view.ts';
import { decodeTags, isReserved, TAGS_KEY } from '../../../membership/wire/tags.ts';
import { referenceOf, type Entry, type StateEntry } from '../entries/entry.ts';
import type { OwnerNames } from '../entries/owner-names.ts';
import { bytesOf, isInline, type HeldValue } from '../entries/value.ts';
import { ContentStore } from '../large-values/content-store.ts';
import { rowsWith, type KeySpace } from '../table/entry-table.ts';
import type { StateEnv } from '../wire/env.ts';

/** An entry with the bytes of its value. */
export type ReadableEntry<E extends Entry> = Omit<E, 'value'> & { readonly value: HeldValue };

export class EntryValues {
  readonly store: ContentStore;
  readonly #view: FeatureView;
  readonly #owners: OwnerNames;

  constructor(view: FeatureView, owners: OwnerNames) {
    this.store = new ContentStore(view.config.valuesBytesMax);
    this.#view = view;
    this.#owners = owners;
  }

  /** Undefined for a tombstone. */
  valueOf(entry: Entry | undefined): HeldValue | undefined {
    const value = entry?.value;
    if (value === undefined || isInline(value)) return value;
    const content = this.store.get(value);
    return content && { kind: value.kind, length: value.length, hash: value.hash, content };
  }

  contentOf(entry: Entry): Content | undefined {
    const reference = referenceOf(entry);
    return reference && this.store.get(reference);
  }

  *entriesIn<E extends Entry>(
    keySpace: KeySpace<E> | undefined,
    prefix: string,
  ): Generator<ReadableEntry<E>> {
    for (const { change, entry } of keySpace ? rowsWith(keySpace, prefix) : []) {
      // The reader may remove rows between two steps.
      const value = change > 0 ? this.valueOf(entry) : undefined;
      if (value !== undefined) yield { ...entry, value };
    }
  }

  /** Call it when the table has a new entry. Returns the value of the one before. */
  replace(env: StateEnv, entry: Entry, before: Entry | undefined): HeldValue | undefined {
    const reference = referenceOf(entry);
    if (reference !== undefined) this.store.addReference(reference);
    if (entry.type === 'state') this.#updateTags(env, entry, true);
    return before && this.#release(env, before);
  }

  /** Call it when the table has lost an entry. Returns its value. */
  remove(env: StateEnv, entry: Entry): HeldValue | undefined {
    if (entry.type === 'state') this.#updateTags(env, entry, false);
    return this.#release(env, entry);
  }

  emitChange(env: StateEnv, entry: Entry, before: HeldValue | undefined): void {
    const [{ key }, value] = [entry, this.valueOf(entry)];
    if (value === undefined && before === undefined) return;
    if (entry.type === 'map') {
      env.emit({ type: 'map-changed', key, value, before, stamp: entry.stamp });
    } else if (!isReserved(key)) {
      const name = this.#owners.nameOf(entry.owner) ?? '';
      env.emit({ type: 'state-changed', name, key, value, before, version: entry.version });
    }
  }

  #updateTags(env: StateEnv, entry: StateEntry, isStored: boolean): void {
    if (entry.key !== TAGS_KEY) return;
    const value = isStored ? this.valueOf(entry) : undefined;
    const tags = value && decodeTags(bytesOf(value));
    this.#view.setLargeTags(env, entry.owner, this.#owners.nameOf(entry.owner) ?? '', tags);
  }

  #release({ now }: StateEnv, entry: Entry): HeldValue | undefined {
    const reference = referenceOf(entry);
    if (reference !== undefined) this.store.removeReference(reference, now);
    return this.valueOf(entry);
  }
}
