import type { Language } from '../../../cli/text/language.ts';
import { chinese } from './chinese.ts';
import { english, type SimTexts } from './english.ts';

export const SIM_TEXTS: Readonly<Record<Language, SimTexts>> = { en: english, zh: chinese };
