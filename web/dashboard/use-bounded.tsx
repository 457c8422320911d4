import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { numberText } from '../shared/format.ts';
import { textsOf } from '../shared/language.ts';

const TEXTS = {
  en: (count: string) => `Show more (${count} hidden)`,
  zh: (count: string) => `显示更多（另有 ${count} 项）`,
};

/** Returns the start of a list, and a button that reveals more of it, if there is more. */
export function useBounded<T>(items: readonly T[], first = STEP): [T[], JSX.Element | null] {
  const [added, setAdded] = useState(0);
  const shown = items.slice(0, first + added);
  if (shown.length === items.length) return [shown, null];
  return [
    shown,
    <button class="more" onClick={() => setAdded(added + STEP)}>
      {textsOf(TEXTS)(numberText(items.length - shown.length))}
    </button>,
  ];
}

/** Rows per click: a few screens, which render without a noticeable delay. */
const STEP = 100;
