/** The tour's figures, rounded for a sentence or a slide. Its tables keep all digits. */
import { bytesText } from '../../../core/quantity-text.ts';
import type { Language } from '../../../cli/text/language.ts';
import { SIM_TEXTS } from '../text/texts.ts';

/** Adds the unit that the measure's name implies: `20 s`, `2.0 MB`, `1.9 kB/s`. */
export function quantityText(value: number, measure: string, lang: Language): string {
  if (Number.isNaN(value)) return '';
  if (measure.endsWith('Ms')) return SIM_TEXTS[lang].duration(Number(value.toPrecision(2)));
  if (measure.startsWith('bytes'))
    return bytesText(value) + (measure.endsWith('PerSecond') ? '/s' : '');
  const shown = measure === 'residue' ? 100 * value : value;
  // Below 1, significant digits keep a few missed nodes from looking like none.
  const digits =
    shown < 1 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: shown < 100 ? 1 : 0 };
  return shown.toLocaleString('en', digits);
}
