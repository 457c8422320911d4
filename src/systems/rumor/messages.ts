export type RumorMessage =
  /** The news itself. */
  | { readonly type: 'rumor' }
  /** Had no room for the news. */
  | { readonly type: 'other' }
  /** Asks for the news. */
  | { readonly type: 'pull' }
  /** Reply to the news: was it new to the receiver? Only some stop rules need it. */
  | { readonly type: 'feedback'; readonly useful: boolean };

/** This node has learned the news. */
export interface RumorEvent {
  readonly type: 'informed';
}
