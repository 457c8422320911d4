import { unescape } from 'node:querystring';
import { splitList } from '../core/setting-text.ts';

/** Returns the locks of each `hearsay lock` that has started this process, the outermost first. */
export function outerLocks(): string[] {
  const { HEARSAY_LOCK: inner, HEARSAY_OUTER_LOCKS: outer = '' } = process.env;
  return inner === undefined ? [] : [...splitList(outer).map((name) => unescape(name)), inner];
}
