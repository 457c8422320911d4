/**
 * Writes programs that export whatever an import path returns or takes, without type annotations.
 *
 * One level below each export is enough. The compiler writes a type either by name, so that it's an
 * export with its own lines, or in full, which checks everything inside it.
 */
import { join } from 'node:path';
import type { InterfaceDeclaration } from 'typescript/ast';
import { API, SignatureKind, SymbolFlags } from 'typescript/sync';
import type { Checker, Symbol as Named, Type } from 'typescript/sync';
import type { PackageProject } from './package-project.ts';

/** The helpers return no alias, because the compiler would write its name instead of the type. */
const PRELUDE = [
  'declare function valueOf<T>(): T;',
  'declare function variantsOf<T>(): T extends unknown ? [T] : never;',
  'declare function fieldsOf<T, Skipped>(): T extends object',
  '  ? { [K in keyof T as Exclude<K, Skipped> & Key]: T[K] } : never;',
  'type Key = string | number | typeof Symbol.iterator | typeof Symbol.asyncIterator;',
  'export interface Values { load: number; [key: `users/${string}`]: { name: string } }',
  'export interface Calls { visit: (tenant: string) => number }',
  'export interface App {',
  '  topics: Values; state: Values; map: Values; caches: Values; messages: Calls; queries: Calls;',
  '}',
];

/** Returns the lines of one program for each path. It imports only that path. */
export function exportingPrograms(project: PackageProject, paths: string[]): Map<string, string[]> {
  const imports = paths.map((path) => `import '${path}';`).join('\n');
  const compilerOptions = { strict: true, module: 'nodenext', types: ['node'] };
  project.write('entries/all.mts', imports);
  project.write('entries/tsconfig.json', JSON.stringify({ compilerOptions }));
  const folder = join(project.folder, 'entries');
  const api = new API({ cwd: folder });
  try {
    const snapshot = api.createSnapshot({ openProjects: [join(folder, 'tsconfig.json')] });
    const { checker } = snapshot.getProjects()[0]!;
    const programOf = (path: string): string[] => {
      const position = imports.indexOf(`'${path}'`) + 1;
      const entry = checker.getSymbolAtPosition(join(folder, 'all.mts'), position)!;
      const uses = checker.getExportsOfModule(entry).flatMap((name) => usesOf(checker, path, name));
      const generic = path === 'hearsay' ? '<C extends entry.Contract<C>>' : '';
      return [
        `import type * as entry from '${path}';`,
        // The compiler only names the types of a linked peer if some file imports it.
        ...(path.endsWith('socket.io') ? [`import type {} from 'socket.io';`] : []),
        ...PRELUDE,
        ...uses.map((use, index) => `export const use${index} = ${generic}() => ${use};`),
      ];
    };
    return new Map(paths.map((path) => [path, programOf(path)]));
  } finally {
    api.close();
  }
}

/** Returns expressions that have the type of an export, and the types of its parts. */
function usesOf(checker: Checker, path: string, exported: Named): string[] {
  const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
  const name = `entry.${exported.name}`;
  const uses: string[] = [];
  if (symbol.flags & SymbolFlags.Value) {
    const type = checker.getTypeOfSymbol(symbol);
    uses.push(`valueOf<typeof ${name}>()`, ...partsOf(checker, type, `typeof ${name}`));
  }
  if (symbol.flags & SymbolFlags.Type) {
    const type = checker.getDeclaredTypeOfSymbol(symbol);
    for (const text of typeArgumentsOf(checker, path, symbol).map((list) => name + list)) {
      uses.push(`valueOf<${text}>()`, `variantsOf<${text}>()`, ...partsOf(checker, type, text));
    }
  }
  return uses;
}

/** Fields, methods and overloads. It leaves out constructor parameters, as most are internal. */
function partsOf(checker: Checker, type: Type, text: string): string[] {
  const calls = checker.getSignaturesOfType(type, SignatureKind.Call).map((_, index) => index);
  const overloads = calls.map((index) => `(...args: infer A${index}): infer R${index}`).join('; ');
  const inferred = calls.map((index) => `A${index}, R${index}`).join(', ');
  const isClass = ((type.getSymbol()?.flags ?? 0) & SymbolFlags.Class) !== 0;
  const isConstructor =
    !isClass && checker.getSignaturesOfType(type, SignatureKind.Construct).length > 0;
  return [
    fieldsOf(checker, type, text, (field) => !isPublic(checker, field)),
    ...(calls.length > 0
      ? [`valueOf<${text} extends { ${overloads} } ? [${inferred}] : 0>()`]
      : []),
    ...(isConstructor
      ? [`valueOf<${text} extends new (...args: never) => infer R ? R : 0>()`]
      : []),
  ];
}

/** False for `@internal` members, and for those inherited from a class of another package. */
function isPublic(checker: Checker, field: Named): boolean {
  const { declarations } = field;
  if (declarations.some(({ path }) => !path.includes('/node_modules/hearsay/'))) return false;
  // The tag of one overload says nothing about the others.
  return (
    declarations.length > 1 || !field.getJsDocTags(checker).some(({ name }) => name === 'internal')
  );
}

function fieldsOf(
  checker: Checker,
  type: Type,
  text: string,
  skip: (field: Named) => boolean,
): string {
  const skipped = checker.getPropertiesOfType(type).filter(skip);
  return `fieldsOf<${text}, ${skipped.map(({ name }) => `'${name}'`).join(' | ') || 'never'}>()`;
}

/** Returns lists such as `<App>`. Different arguments can lead to different named types. */
function typeArgumentsOf(checker: Checker, path: string, symbol: Named): string[] {
  const { typeParameters = [] } = symbol.declarations[0]!.resolve() as InterfaceDeclaration;
  const choices = [...typeParameters].map(({ name, constraint }): string[] => {
    if (constraint === undefined) return [name.text === 'C' ? 'App' : 'Values'];
    const type = checker.getTypeFromTypeNode(constraint);
    if (type.getAliasSymbol()?.name === 'Contract')
      return path === 'hearsay' ? ['App', 'C'] : ['App'];
    const variants = type.isUnionType() ? type.getTypes() : [type];
    return variants.map((each) => (each.isStringLiteralType() ? `'${each.value}'` : 'any'));
  });
  if (choices.length === 0) return [''];
  return Array.from(
    { length: Math.max(...choices.map(({ length }) => length)) },
    (_, index) => `<${choices.map((each) => each[index % each.length]).join(', ')}>`,
  );
}
