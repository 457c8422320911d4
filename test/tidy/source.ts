/** A file with its text and, for code, its syntax tree. */
import { parseSync } from 'oxc-parser';

/** A node of the ESTree syntax tree. */
export interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

export interface Source {
  /** Path relative to the project, with slashes. */
  readonly path: string;
  readonly text: string;
  /** Undefined if the file is not code. */
  readonly program: Node | undefined;
  lineAt(offset: number): number;
}

export interface Problem {
  readonly path: string;
  readonly line: number;
  readonly what: string;
}

export function isCode(path: string): boolean {
  return /\.(ts|tsx|mts|mjs|js)$/.test(path);
}

export function isTest(path: string): boolean {
  return path.startsWith('test/') || path.endsWith('.test.ts');
}

export function sourceOf(path: string, text: string): Source {
  let program: Node | undefined;
  return {
    path,
    text,
    // Most rules only read the text, or only the files of the product.
    get program() {
      return isCode(path) ? (program ??= parse(path, text)) : undefined;
    },
    lineAt: (offset) => text.slice(0, offset).split('\n').length,
  };
}

function parse(path: string, text: string): Node {
  const { errors, program } = parseSync(path, text, { sourceType: 'module' });
  if (errors[0] !== undefined) throw new Error(`${path} does not parse: ${errors[0].message}`);
  return program as unknown as Node;
}

/** Calls `visit` for a node and its descendants, with the parent and the name of the field. */
export function walk(
  node: Node | undefined,
  visit: (node: Node, parent: Node | undefined, field: string) => void,
): void {
  const descend = (value: unknown, parent: Node | undefined, field: string): void => {
    if (Array.isArray(value)) {
      for (const item of value) descend(item, parent, field);
    } else if (isNode(value)) {
      visit(value, parent, field);
      for (const name in value) descend(value[name], value, name);
    }
  };
  descend(node, undefined, '');
}

export function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && typeof (value as Node).type === 'string';
}

export function problemAt(source: Source, node: Node, what: string): Problem {
  return { path: source.path, line: source.lineAt(node.start), what };
}
