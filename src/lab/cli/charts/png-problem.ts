import { createRequire } from 'node:module';
import type * as ResvgPackage from '@resvg/resvg-js';
import type { ResvgRenderOptions } from '@resvg/resvg-js';
import type { Language } from '../../../cli/text/language.ts';

type Fonts = NonNullable<ResvgRenderOptions['font']>;

/** Says what to do if PNG charts are not possible here. */
export function pngProblem(language: Language, fonts: Fonts = {}): string | undefined {
  let resvg: typeof ResvgPackage;
  try {
    // Optional, because it is too large for all users of the library.
    resvg = createRequire(import.meta.url)('@resvg/resvg-js') as typeof ResvgPackage;
  } catch {
    return 'PNG needs another package: npm install @resvg/resvg-js, or write an .svg file';
  }
  if (language !== 'zh' || hasChinese(resvg, fonts)) return undefined;
  return 'no installed font has Chinese characters: install one, write .svg, or add --lang en';
}

/** Without a font, all characters look the same. */
function hasChinese({ Resvg }: typeof ResvgPackage, font: Fonts): boolean {
  const [one, other] = ['中', '国'].map((character) => {
    const text = `<text y="16" font-size="16">${character}</text>`;
    const svg = `<svg xmlns="http://www.w3.org/2000/svg" width="20" height="20">${text}</svg>`;
    return new Resvg(svg, { font }).render().pixels;
  });
  return !one!.equals(other!);
}
