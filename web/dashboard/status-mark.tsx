/** Status of a member as a word and as a mark that differs in shape, not only in colour. */
import type { JSX } from 'preact';
import { textsOf } from '../shared/language.ts';
import type { Status } from './status.ts';

const TEXTS = {
  en: {
    alive: 'alive',
    unsound: 'unsound',
    suspect: 'suspect',
    dead: 'dead',
    left: 'left',
    evicted: 'evicted',
  },
  zh: {
    alive: '在线',
    unsound: '不稳定',
    suspect: '被怀疑',
    dead: '已死亡',
    left: '已离开',
    evicted: '已移除',
  },
};

/** Outlines around the current point, in a square of 16. */
export const STATUS_SHAPES: Readonly<Record<Status, string>> = {
  alive: 'm-6 0a6 6 0 1 0 12 0a6 6 0 1 0 -12 0',
  unsound: 'm0 -7l7 7l-7 7l-7 -7z',
  suspect: 'm0 -7l7.5 13h-15z',
  dead: 'm-5 -5l10 10m0 -10l-10 10',
  left: 'm-5 0a5 5 0 1 0 10 0a5 5 0 1 0 -10 0',
  evicted: 'm-5 -5h10v10h-10z',
};

export function statusText(status: Status): string {
  return textsOf(TEXTS)[status];
}

/** For use inside a drawing. */
export function StatusShape({ status }: { status: Status }): JSX.Element {
  return <path class={`mark ${status}`} d={`M0 0${STATUS_SHAPES[status]}`} />;
}

export function StatusLabel({ status }: { status: Status }): JSX.Element {
  return (
    <span class={`status ${status}`}>
      <svg viewBox="-8 -8 16 16" aria-hidden="true">
        <StatusShape status={status} />
      </svg>
      {statusText(status)}
    </span>
  );
}
