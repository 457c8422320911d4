/** The string-width package, loaded on first use: its tables cost more than a whole command. */
import { loadStringWidth } from './load-string-width.ts';

/** Latin letters, punctuation, arrows, boxes and check marks, which are all one column wide. */
const NARROW =
  /^[\u0020-\u007E\u00AE-\u02FF\u2010-\u2027\u2190-\u22FF\u2500-\u25FC\u2713-\u2718]*$/;

let measure: ((text: string) => number) | undefined;

export function stringWidth(text: string): number {
  return NARROW.test(text) ? text.length : (measure ??= load())(text);
}

function load(): (text: string) => number {
  try {
    return loadStringWidth();
  } catch {
    // The package may have been removed under a running watch. Columns then merely misalign.
    return (text) => text.length;
  }
}
