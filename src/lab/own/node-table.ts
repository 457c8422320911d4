import { jsonText, kindOf } from './json-text.ts';
import type { Roster } from './own-config.ts';
import type { RowChange, Table } from './views.ts';

const STATUSES: readonly unknown[] = ['alive', 'suspect', 'dead'];

/** Turns successive results of `members()` or `values()` into changes. */
export class NodeTable {
  /** Statuses, or values as JSON. */
  readonly rows = new Map<string, string>();
  readonly #type: Table;
  readonly #roster: Pick<Roster, 'indexes'>;
  readonly #report: (change: RowChange) => void;
  /** The previous result. Most rows keep their position and value, which spares a lookup. */
  readonly #keys: string[] = [];
  readonly #values: unknown[] = [];

  constructor(type: Table, roster: Pick<Roster, 'indexes'>, report: (change: RowChange) => void) {
    this.#type = type;
    this.#roster = roster;
    this.#report = report;
  }

  /** @param from the sender of the message that was just handled */
  read(given: Readonly<Record<string, unknown>>, from: string | undefined): void {
    const type = this.#type;
    if (kindOf(given) !== 'Object') {
      const example = type === 'members' ? "{ n1: 'alive' }" : "{ x: 'A' }";
      throw new Error(`${type}() must return an object such as ${example}, not ${kindOf(given)}`);
    }
    const [keys, values] = [this.#keys, this.#values];
    let count = 0;
    for (const key of Object.keys(given)) {
      const value = given[key];
      if (value === undefined) continue;
      const i = count++;
      if (keys[i] === key && values[i] === value && typeof value !== 'object') continue;
      keys[i] = key;
      values[i] = value;
      this.#set(key, this.#textOf(key, value), from);
    }
    keys.length = values.length = count;
    if (count === this.rows.size) return;
    for (const key of this.rows.keys()) if (given[key] === undefined) this.#set(key, undefined);
  }

  #set(key: string, value: string | undefined, from?: string): void {
    const before = this.rows.get(key);
    if (value === before) return;
    if (value === undefined) this.rows.delete(key);
    else this.rows.set(key, value);
    // A timeout can end just as a message arrives, which is then not its cause.
    const isNews = this.#type === 'values' || value === 'alive';
    this.#report({ type: this.#type, key, value, before, from: isNews ? from : undefined });
  }

  #textOf(key: string, value: unknown): string {
    if (this.#type === 'values') return jsonText(value, `the value of ${key}`);
    if (!this.#roster.indexes.has(key))
      throw new Error(`members() lists "${key}", which is not a node`);
    if (STATUSES.includes(value)) return value as string;
    const remedy = "use 'alive', 'suspect' or 'dead', or leave the name out";
    throw new Error(`members() lists ${key} as ${JSON.stringify(value)}: ${remedy}`);
  }
}
