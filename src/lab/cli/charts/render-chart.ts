/** Draws charts as SVG, for light and dark pages. */
import { createRequire } from 'node:module';
import { html } from 'hono/html';
import type { TopLevelSpec } from 'vega-lite';
import type * as ResvgPackage from '@resvg/resvg-js';
import type { ResvgRenderOptions } from '@resvg/resvg-js';
import type { Language } from '../../../cli/text/language.ts';
import { printable } from '../../../core/printable.ts';
import { PAPER, type Chart } from './chart.ts';
import { SIM_TEXTS } from '../text/texts.ts';
import type { SimTexts } from '../text/english.ts';
import { inOneColumn, withNamesAbove, withScaleNotes, withWholeTicks } from './adapt-spec.ts';
import { STATUS_COLOURS } from './status-colours.ts';
import { FONT, framed, PADDING, sizeOf } from './frame.ts';

export async function chartSvg(chart: Chart, texts: SimTexts = SIM_TEXTS.en): Promise<string> {
  return finished(await framed(await draw(chart.spec, texts), chart), chart);
}

/** The chart without its texts, for a wide page and for a phone. */
export async function pageSvgs(
  chart: Chart,
  texts: SimTexts,
): Promise<{ wide: string; narrow: string }> {
  const legend = { ...STYLE.legend, orient: 'bottom', columns: 2 };
  const narrow = (width: number): Promise<string> =>
    draw(
      {
        ...inOneColumn(withNamesAbove(chart.spec), width),
        config: { ...STYLE, legend },
        padding: 4,
      },
      texts,
    );
  // Only a drawing tells how much room the labels need.
  const labels = sizeOf(await narrow(PHONE_WIDTH)).width - PHONE_WIDTH;
  const width = Math.max(PHONE_WIDTH / 2, PHONE_WIDTH - labels);
  return {
    wide: await finished(await draw(chart.spec, texts), chart),
    narrow: await finished(await narrow(width), chart),
  };
}

/** Pixels between the margins of a small phone. */
const PHONE_WIDTH = 340;

async function draw(spec: Chart['spec'], texts: SimTexts): Promise<string> {
  const { compile, parse, View } = await import('./vega.ts');
  const styled = {
    config: STYLE,
    background: 'transparent',
    padding: PADDING,
    ...withScaleNotes(withWholeTicks(spec), texts.logarithmic),
  };
  const compiled = compile(styled as unknown as TopLevelSpec).spec;
  return new View(parse(compiled), { renderer: 'none' }).toSVG();
}

/** Adds the label for screen readers, and the colours for light and dark pages. */
async function finished(svg: string, { caption, subtitle, title }: Chart): Promise<string> {
  const text = [title.replace(/[^.?。？]$/, '$&.'), subtitle, caption].filter(Boolean).join(' ');
  const label: string = await html`${text}`;
  // XML has no control characters. A function keeps `$&` in a name from being a pattern.
  return printable(
    svg.replace('>', () => ` role="img" aria-label="${label}"><style>${coloursOf(svg)}</style>`),
  );
}

export async function chartPng(chart: Chart, texts: SimTexts): Promise<Uint8Array> {
  const { Resvg } = await import('@resvg/resvg-js');
  const svg = (await chartSvg(chart, texts)).replaceAll(INK, LIGHT_INK);
  const options = {
    background: '#fff',
    fitTo: { mode: 'zoom', value: 2 },
    font: { defaultFontFamily: 'DejaVu Sans' },
  } as const;
  return new Resvg(svg, options).render().asPng();
}

/** Vega writes colours as attributes, so text and lines take the colour of the page. */
const INK = 'currentColor';
const LIGHT_INK = '#3d4550';
const BLUE = '#0072b2';

/** On a dark page, texts are light, and so are the blue and the colours of statuses. */
function coloursOf(svg: string): string {
  const paper = { light: PAPER, dark: '#161b22' };
  const used = [...Object.values(STATUS_COLOURS), paper].filter(({ light }) => svg.includes(light));
  const rules = [{ light: BLUE, dark: '#2a8bd0' }, ...used].map(
    ({ light, dark }) => `[stroke="${light}"]{stroke:${dark}}[fill="${light}"]{fill:${dark}}`,
  );
  const onDark = `svg{color:#d0d7de}${rules.join('')}`;
  return `svg{color:${LIGHT_INK}}@media (prefers-color-scheme:dark){${onDark}}`;
}

const STYLE = {
  aria: false, // One label for the whole picture.
  font: FONT,
  title: { anchor: 'start', color: INK, fontSize: 15, offset: 14 },
  header: { labelColor: INK, titleColor: INK, labelFontSize: 12 },
  axis: {
    labelColor: INK,
    labelFlush: false,
    titleColor: INK,
    domainColor: INK,
    tickColor: INK,
    gridColor: INK,
    gridOpacity: 0.15,
  },
  legend: { labelColor: INK, titleColor: INK },
  view: { stroke: null },
  // Okabe and Ito: distinguishable with any colour vision. Shapes help with the last two.
  range: {
    category: [BLUE, '#e69f00', '#009e73', '#cc79a7', '#d55e00', '#56b4e9', '#808080', '#7b5fc7'],
  },
};

type Fonts = NonNullable<ResvgRenderOptions['font']>;

/** Says what to do if PNG charts are not possible here. */
export function pngProblem(language: Language, fonts: Fonts = {}): string | undefined {
  let resvg: typeof ResvgPackage;
  try {
    // Optional, because it is too large for all users of the library.
    resvg = createRequire(import.meta.url)('@resvg/resvg-js') as typeof ResvgPackage;
  } catch {
    return 'PNG needs an extra package: run npm install @resvg/resvg-js, or use an .svg file';
  }
  if (language !== 'zh' || hasChinese(resvg, fonts)) return undefined;
  return 'no Chinese font is installed: install one, use an .svg file, or add --lang en';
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
