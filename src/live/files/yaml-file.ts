/** Reads YAML files, and JSON, which is YAML. Errors have the file, line and column. */
import type { Document, Node, SchemaOptions, YAMLError } from 'yaml';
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

/** Text from a web page can contain it, and it's invisible in an editor. */
const NO_BREAK_SPACE = '\u00A0';

export class YamlFile {
  readonly path: string;
  /** Content of the file. An empty file is an empty object. */
  readonly data: object;
  readonly #yaml = loadYaml();
  readonly #lines = new this.#yaml.LineCounter();
  readonly #document: Document;

  /** @throws UsageError BAD_OPTION; names file, line and column */
  constructor(path: string, { bytesMax, content, textOnly = false }: YamlFileOptions = {}) {
    this.path = path;
    const types: SchemaOptions = textOnly ? { schema: 'failsafe', customTags: ['null'] } : {};
    const written = content ?? readTextFile(path, bytesMax);
    const text = /\.jsonc?$/i.test(path) ? withoutComments(written) : written;
    // Pretty errors quote the file's lines, which can contain secrets.
    const options = { ...types, lineCounter: this.#lines, prettyErrors: false };
    this.#document = this.#yaml.parseDocument(text, options);
    const { contents, errors } = this.#document;
    if (errors[0] !== undefined) throw this.#syntaxError(errors[0], text);
    if (contents !== null && !this.#yaml.isMap(contents)) {
      throw this.errorAt(contents.range?.[0] ?? 0, 'expected options, each as `name: value`');
    }
    this.data = this.#parsedValue();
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

  /** Uses the parser's message, except for three mistakes where it would mislead. */
  #syntaxError({ code, message, pos }: YAMLError, text: string): UsageError {
    // Patterns in trust files are often a single `*`.
    if (code === 'BAD_ALIAS' && text.slice(...pos) === '*')
      return this.errorAt(pos[0], 'YAML reads * as an alias: write "*", with the quotes');
    if (text.startsWith('```')) return this.errorAt(0, 'remove the Markdown ``` lines');
    const space = text.indexOf(NO_BREAK_SPACE);
    if (space >= 0) return this.errorAt(space, 'replace this no-break space with a normal space');
    // What follows a colon is quoted from the file, and a semicolon starts advice for programmers.
    return this.errorAt(pos[0], `invalid syntax: ${message.split(/\b[:;] /)[0]}`);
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
