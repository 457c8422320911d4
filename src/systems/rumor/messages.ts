export interface RumorRecord {
  readonly key: string;
  readonly value: string;
  readonly version: number;
}

/** Only nodes with the `key` option send `record` and `held`. */
export type RumorMessage =
  /** The news itself. */
  | { readonly type: 'rumor'; readonly record?: RumorRecord }
  /** Had no room for the news. */
  | { readonly type: 'other' }
  /** Asks for the news. */
  | { readonly type: 'pull'; readonly held?: Omit<RumorRecord, 'value'> }
  /** Reply to the news: was it new to the receiver? Only some stop rules need it. */
  | { readonly type: 'feedback'; readonly useful: boolean };

/** This node has learned the news. */
export interface RumorEvent {
  readonly type: 'informed';
}
