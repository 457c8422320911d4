/** Splits the text of an edge list into rows of cells, and leaves out its comments. */
import { dsvFormat } from 'd3-dsv';

export interface EdgeRow {
  /** `file:line`, or the file and a path into its JSON. */
  readonly place: string;
  readonly cells: readonly string[];
}

export interface EdgeRows {
  readonly rows: readonly EdgeRow[];
  /** Comments such as `#a,b`, which could also be an edge of a node named `#a`. */
  readonly doubtful: readonly EdgeRow[];
  /** The names of the edge attributes that NetworkX has appended to the lines. */
  readonly attributes: readonly string[];
}

/** A cell in double quotes, as in RFC 4180. It may contain separators and line breaks. */
const QUOTED = /(?<![^\s,;|、>-])"[^"]*(?:""[^"]*)*"(?![^\s,;|、<-])/g;
/** Spreadsheet errors such as #REF! are not comments. */
const COMMENT = /^\s*(#(?!N\/A|[A-Z/0]+[!?])|%|\/\/)/;
/** A name such as `#general`, `%1` or `//host`, or a comment without a space. */
const MARKED = /^\s*(#|%|\/\/)[^\s#%]/;
const RECORD = new RegExp(`[ \\t]*(?:#|%|//).*\\n|(?:${QUOTED.source}|[^\\n"]+|")*\\n`, 'g');
/** A comment ends a line only where it can't be part of a name. */
const COMMENT_AFTER_NUMBERS = /^([n\d\s.,;|<>-]*\d;?)\s+(?:#|\/\/|% ).*/;
const COMMENT_AFTER_WORDS = /^(\s*[^\s"]+\s+[^\s"][^"]*?)\s(?:#|\/\/|%)(?:\s.*)?$/;
const ATTRIBUTES = /[\s,]\{(?:['"].*)?\}\s*$/;
/** What a Chinese input method types for digits, commas and spaces. */
const FULL_WIDTH = /[\uff01-\uff5e\u3000]/g;

const SPACES = /\s+/;
/** The first one that most lines contain splits the file, so names may contain the later ones. */
const SEPARATORS = [
  ...['\t', ';', '[|]', ',', '、', '<?-+>|--|\\s[-–—]\\s'].map(
    // The lookbehind keeps wide padding from taking quadratic time.
    (separator) => new RegExp(`(?:(?<! ) +)?(?:${separator}) *`),
  ),
  SPACES,
  /(?<=\d)[-–—]/,
].map((pattern) => ({
  pattern,
  outsideQuotes: new RegExp(`(${QUOTED.source})|${pattern.source}`, 'g'),
}));
type Separator = (typeof SEPARATORS)[number];

/** Enough lines to outvote a heading. */
const SAMPLE_LINES = 100;
/** d3-dsv splits at a single character, so this one replaces the separators. */
const UNIT_SEPARATOR = '\u001f';
const DSV = dsvFormat(UNIT_SEPARATOR);

export function edgeRows(text: string, path: string): EdgeRows {
  const attributes = new Set<string>();
  const lines = recordsOf(text, path).flatMap(({ place, record }) => {
    const isComment = COMMENT.test(record);
    if (isComment && !MARKED.test(record)) return [];
    for (const [, name] of ATTRIBUTES.exec(record)?.[0].matchAll(/(\w+)['"]:/g) ?? [])
      attributes.add(name!);
    return { place, isComment, line: withoutExtras(record) };
  });
  const sample = lines.filter(({ isComment, line }) => !isComment && line.trim() !== '');
  const main = mainSeparator((sample.length > 0 ? sample : lines).slice(0, SAMPLE_LINES));
  const all = lines
    .map(({ isComment, line, place }) => ({ place, isComment, cells: cellsOf(line, main) }))
    .filter(({ cells }) => cells.some(Boolean));
  // If an edge ends at a name such as `#general`, another one may start at such a name.
  const markers = new Set(all.map(({ cells }) => markerOf(cells[1])));
  const isEdge = ({ cells, isComment }: (typeof all)[number]): boolean =>
    !isComment || (cells.length > 1 && markers.has(markerOf(cells[0]) ?? ''));
  return {
    rows: all.filter(isEdge),
    doubtful: all.filter((row) => !isEdge(row)),
    attributes: [...attributes],
  };
}

/** The lines of the text. One with a line break in a quoted cell continues on the next. */
function recordsOf(text: string, path: string): { place: string; record: string }[] {
  const plain = `${text}\n`
    .replaceAll(/\r\n?/g, '\n')
    .replaceAll(FULL_WIDTH, (character) => character.normalize('NFKC'))
    .normalize('NFC');
  let line = 1;
  return Array.from(plain.matchAll(RECORD), ([record]) => {
    const place = `${path}:${line}`;
    line += record.split('\n').length - 1;
    return { place, record: record.slice(0, -1) };
  });
}

/** Removes Excel's `sep=;`, a comment, attributes, a final semicolon, and a tuple's parentheses. */
function withoutExtras(record: string): string {
  return record
    .replace(/^sep=.$/, '')
    .replace(COMMENT_AFTER_NUMBERS, '$1')
    .replace(ATTRIBUTES, '')
    .replace(/^([^;]*);\s*$/, '$1')
    .replace(/^\s*\(([^()]*)\),?\s*$/, '$1');
}

function mainSeparator(lines: readonly { readonly line: string }[]): Separator | undefined {
  return SEPARATORS.find(
    (one) => 2 * lines.filter(({ line }) => contains(line, one)).length > lines.length,
  );
}

function contains(line: string, { pattern }: Separator): boolean {
  return pattern.test(line.replaceAll(QUOTED, '0').trim());
}

/** A line that was typed with another separator than the rest is split at that one. */
function cellsOf(line: string, main: Separator | undefined): string[] {
  const separator =
    main && contains(line, main) ? main : SEPARATORS.find((one) => contains(line, one));
  const text =
    separator?.pattern === SPACES
      ? line.replace(COMMENT_AFTER_WORDS, '$1').trim()
      : line.replaceAll(/^ +|(?<! ) +$/g, '');
  const delimited = separator
    ? text.replaceAll(separator.outsideQuotes, (_, quoted?: string) => quoted ?? UNIT_SEPARATOR)
    : text;
  const [cells = []] = DSV.parseRows(delimited);
  return cells.map((cell) => cell.trim().replace(/^['‘“](.*)['’”]$/, '$1'));
}

function markerOf(cell = ''): string | undefined {
  return COMMENT.test(cell) ? MARKED.exec(cell)?.[1] : undefined;
}
