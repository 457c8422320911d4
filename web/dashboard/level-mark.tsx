import type { JSX } from 'preact';
import type { Level } from './status.ts';

const SIGNS = { ok: '✓', info: 'i', warning: '!', failing: '✕', unknown: '?' };

/** A sign that conveys the level without relying on colour. */
export function LevelMark({ level }: { level: Level }): JSX.Element {
  return <span class={`level ${level}`} data-sign={SIGNS[level]} aria-hidden="true" />;
}
