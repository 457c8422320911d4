/** Reads YAML files, and JSON, which is YAML. Errors have the file, line and column. */
import type { Document, ErrorCode, Node, SchemaOptions } from 'yaml';
import { UsageError } from '../../core/index.ts';
import { loadYaml } from './load-yaml.ts';
import { readTextFile } from './text-file.ts';

export interface YamlFileOptions {
  readonly bytesMax?: number;
  /** Content that is known already. The path then only names it. */
  readonly content?: string;
  /** True: all values stay text, such as `1.10`. Default false. */
  readonly textOnly?: boolean;
}

/** Text from a web page can contain it. */
const NO_BREAK_SPACE = '\u00A0';

export class YamlFile {
  readonly path: string;
  /** Content of the file. An empty file is an empty object. */
  readonly data: object;
  readonly #text: string;
  readonly #types: SchemaOptions;
  readonly #yaml = loadYaml();
  readonly #lines = new this.#yaml.LineCounter();
  #parsed: Document | undefined;

  /** @throws UsageError BAD_OPTION; names file, line and column */
  constructor(path: string, { bytesMax, content, textOnly = false }: YamlFileOptions = {}) {
    this.path = path;
    this.#types = textOnly ? { schema: 'failsafe', customTags: ['null'] } : {};
    const written = content ?? readTextFile(path, bytesMax);
    const text = /\.jsonc?$/i.test(path) ? withoutComments(written) : written;
    this.#text = text;
    // The YAML parser needs seconds for a file of some megabytes.
    const json = textOnly ? undefined : parseJsonObject(text);
    if (json !== undefined) {
      this.data = json;
      return;
    }
    const { contents, errors } = this.#document;
    const [error] = errors;
    if (error !== undefined) {
      if (error.code === 'BAD_ALIAS' && text.slice(...error.pos) === '*') {
        throw this.errorAt(error.pos[0], 'YAML reads * as an alias: write "*", with the quotes');
      }
      if (text.startsWith('```')) throw this.errorAt(0, 'remove the Markdown ``` lines');
      const space = text.indexOf(NO_BREAK_SPACE);
      if (space < 0) throw this.errorAt(error.pos[0], syntaxAdvice(error));
      throw this.errorAt(space, 'replace this no-break space with a normal space');
    }
    if (contents !== null && !this.#yaml.isMap(contents)) {
      throw this.errorAt(contents.range?.[0] ?? 0, 'expected options, each as `name: value`');
    }
    this.data = this.#parsedValue();
  }

  get #document(): Document {
    // Pretty errors repeat the lines and have the position in another form.
    const options = { ...this.#types, lineCounter: this.#lines, prettyErrors: false };
    return (this.#parsed ??= this.#yaml.parseDocument(this.#text, options));
  }

  /** Returns the offset of a value; undefined if the file does not have it. */
  offsetOf(path: readonly string[]): number | undefined {
    if (path.length === 0) return undefined;
    const keys = path.map((part) => (/^[0-9]+$/.test(part) ? Number(part) : part));
    const node = this.#document.getIn(keys, true) as Node | undefined;
    return node?.range?.[0];
  }

  /** Returns the offset of a key in the object at `path`; 0 if the file does not have it. */
  keyOffset(path: readonly string[], key: string): number {
    const map = path.length === 0 ? this.#document.contents : this.#document.getIn(path, true);
    if (!this.#yaml.isMap(map)) return 0;
    const pair = map.items.find(
      (item) => this.#yaml.isScalar(item.key) && String(item.key.value) === key,
    );
    return (pair?.key as Node | undefined)?.range?.[0] ?? 0;
  }

  /** Returns the offset of the value at `path`, or of the nearest value around it. */
  nearestOffset(path: readonly string[]): number {
    if (path.length === 0) return 0;
    return this.offsetOf(path) ?? this.nearestOffset(path.slice(0, -1));
  }

  /** Returns an error with the position of `offset`. */
  errorAt(offset: number, what: string, cause?: UsageError): UsageError {
    const { line, col } = this.#lines.linePos(offset);
    const place = `${this.path}:${Math.max(1, line)}:${Math.max(1, col)}`;
    return new UsageError(cause?.code ?? 'BAD_OPTION', `${place}: ${what}`, { cause });
  }

  /** Throws if an alias has no anchor or expands to too much data. */
  #parsedValue(): object {
    try {
      return (this.#document.toJS() ?? {}) as object;
    } catch (error) {
      throw this.errorAt(0, (error as Error).message);
    }
  }
}

/** Replaces the comments of JSON by spaces, so that all positions stay. */
function withoutComments(text: string): string {
  return text.replaceAll(STRING_OR_COMMENT, (part) =>
    part.startsWith('/') ? part.replaceAll(/./g, ' ') : part,
  );
}

const STRING_OR_COMMENT =
  /"(?:[^"\\\n]|\\.)*"?|'[^'\n]*'|(?<![^\s,{["])(?:\/\/.*|\/\*[^]*?(?:\*\/|$))/g;

/** Says what to do, because the parser's own messages use the terms of the YAML specification. */
function syntaxAdvice({ code, message }: { code: ErrorCode; message: string }): string {
  const [, bracket] = /end with a ([\]}])/.exec(message) ?? [];
  if (bracket !== undefined) return `a closing ${bracket} is missing before this point`;
  if (/closing .?quote/.test(message)) return 'a closing quote is missing before this point';
  return (
    SYNTAX_ADVICE[code] ??
    'this is not valid YAML or JSON: check indentation, commas, colons and brackets here'
  );
}

const SYNTAX_ADVICE: Readonly<Partial<Record<ErrorCode, string>>> = {
  BAD_DQ_ESCAPE: 'write a backslash as \\\\ inside double quotes',
  BAD_INDENT: 'indent this line like the others in its list or object',
  BAD_SCALAR_START: 'put this value in quotes',
  BLOCK_AS_IMPLICIT_KEY:
    'check the indentation of the next line, or quote values that contain ": "',
  BLOCK_IN_FLOW: 'a comma is missing near here',
  DUPLICATE_KEY: 'this key appears twice: keys must be unique',
  MULTILINE_IMPLICIT_KEY:
    'write `name: value`, with a space after the colon; comments begin with #',
  MULTIPLE_DOCS: 'a second document begins here: keep only one',
  TAB_AS_INDENT: 'indent with spaces, not with tabs',
};

/** Returns undefined for YAML, and for JSON with an error that the YAML parser can place. */
function parseJsonObject(text: string): object | undefined {
  try {
    const data: unknown = JSON.parse(text);
    if (typeof data !== 'object' || data === null || Array.isArray(data)) return undefined;
    const keys = text.match(STRINGS)?.filter((string) => string.endsWith(':')) ?? [];
    // JSON.parse ignores repeated keys.
    return keys.length === keyCount(data) ? data : undefined;
  } catch {
    return undefined;
  }
}

/** Strings of JSON, and keys with their colon. */
const STRINGS = /"[^"\\]*(?:\\.[^"\\]*)*"(?:\s*:)?/g;

function keyCount(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  let count = Array.isArray(value) ? 0 : Object.keys(value).length;
  for (const one of Object.values(value)) count += keyCount(one);
  return count;
}
