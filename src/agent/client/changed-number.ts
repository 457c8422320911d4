/** Finds the numbers that JavaScript can't hold, such as the 64-bit ids of other languages. */

/** Says which number of a valid JSON text `JSON.parse` changes. Undefined if there is none. */
export function changedNumberText(json: string): string | undefined {
  // A reviver is slow, but only it can tell numbers from the digits in a string.
  if (!json.matchAll(LONG_NUMBER).some(([token]) => isChanged(token))) return undefined;
  let text: string | undefined;
  JSON.parse(json, (_, value: unknown, context?: { readonly source?: string }) => {
    const token = typeof value === 'number' ? context?.source : undefined;
    if (token !== undefined && isChanged(token))
      text ??= `JSON would change ${token.slice(0, TOKEN_LENGTH_MAX)} to ${Number(token)}`;
  });
  return text;
}

function isChanged(token: string): boolean {
  const number = Number(token);
  if (String(number) === token) return false;
  if (token.length > TOKEN_LENGTH_MAX) return true;
  // C and PHP write a float with 17 digits.
  const forms = Number.isInteger(number) ? [] : [number.toPrecision(17)];
  return ![String(number), ...forms].map(plainNumber).includes(plainNumber(token));
}

/** Returns equal texts for equal numbers: `12e2` for 1200, 1200.0 and 1.2e3. */
function plainNumber(text: string): string {
  const [, sign = '', whole = '', part = '', power = '0'] =
    /^(-?)([0-9]+)\.?([0-9]*)(?:e([+-]?[0-9]+))?$/i.exec(text) ?? [];
  const digits = (whole + part).replace(/^0+/, '');
  const short = digits.replace(/0+$/, '');
  const exponent = Number(power) - part.length + digits.length - short.length;
  return short === '' ? '0' : `${sign}${short}e${exponent}`;
}

/** A float holds any 15 digits without an exponent. */
const LONG_NUMBER = /\d[\d.]{15,}(?:e[+-]?\d+)?|\d[\d.]{0,14}e[+-]?\d+/gi;
/** Enough for the largest float without an exponent. */
const TOKEN_LENGTH_MAX = 400;
