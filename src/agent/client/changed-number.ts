/** Finds the numbers that JavaScript can't hold, such as the 64-bit ids of other languages. */

/** Says which number of a valid JSON text `JSON.parse` changes. Undefined if there is none. */
export function changedNumberText(json: string): string | undefined {
  if (!LONG_NUMBER.test(json)) return undefined;
  let isInString = false;
  // A pattern for a whole string would overflow the stack on a large one.
  for (const [token] of json.matchAll(TOKENS)) {
    if (token === '"') isInString = !isInString;
    else if (!isInString && isChanged(token))
      return `JSON would change ${token.slice(0, TOKEN_LENGTH_MAX)} to ${Number(token)}`;
  }
  return undefined;
}

function isChanged(token: string): boolean {
  const number = Number(token);
  if (String(number) === token) return false;
  if (token.length > TOKEN_LENGTH_MAX) return true;
  const plain = plainNumber(token);
  // Languages differ in the last digits with which they write the same float.
  const isFloat = /[.e]/i.test(token) && /^-?\d{1,17}e/.test(plain);
  if (isFloat && Number.isFinite(number) && number !== 0) return false;
  return plain !== plainNumber(String(number));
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
const LONG_NUMBER = /-?\d[\d.]{15,}(?:e[+-]?\d+)?|-?\d[\d.]{0,14}e[+-]?\d+/i;
const TOKENS = new RegExp(`\\\\.|"|${LONG_NUMBER.source}`, 'gi');
/** Enough for the largest float without an exponent. */
const TOKEN_LENGTH_MAX = 400;
