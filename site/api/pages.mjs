// The API reference: TypeDoc reads the declarations in dist/. Each import path gets a page.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  Application,
  Converter,
  LiteralType,
  ReflectionKind,
  ReflectionType,
  UnionType,
} from 'typedoc';
import { load as markdown } from 'typedoc-plugin-markdown';
import { load as missingExports } from 'typedoc-plugin-missing-exports';
import { root } from '../../scripts/checkout.mjs';
import { entryPoints } from '../../scripts/entry-points.mjs';
import { CompactTheme, namesIn } from './theme.mjs';

const names = entryPoints.map((path) => path.replace('entries/', ''));
/** The main paths are first, because a name is described where it occurs first. */
export const API = [...new Set(['hearsay', 'testing', ...names])];

/** Pages of docs/api/ by path. They include the types that are used and not exported. */
export async function apiPages() {
  const out = mkdtempSync(join(tmpdir(), 'hearsay-api-'));
  try {
    const app = await createApp(out);
    const project = await app.convert();
    if (project !== undefined) await app.generateOutputs(project);
    if (app.logger.hasErrors()) throw new Error('TypeDoc has failed.');
    const text = (name) => readFileSync(join(out, `${name}.md`), 'utf8');
    return new Map(API.map((name) => [`docs/api/${name}.md`, text(name)]));
  } finally {
    rmSync(out, { recursive: true });
  }
}

async function createApp(out) {
  const entries = join(root, 'dist', 'entries').replaceAll('\\', '/');
  const app = await Application.bootstrapWithPlugins({
    entryPoints: API.map((name) => `${entries}/${name}.d.ts`),
    tsconfig: join(import.meta.dirname, 'tsconfig.json'),
    skipErrorChecking: true,
    disableSources: true,
    excludeExternals: true,
    excludeInternal: true,
    excludeProtected: true,
    sort: ['source-order'],
    readme: 'none',
    logLevel: 'Warn',
    router: 'module',
    theme: 'compact',
    expandObjects: true,
    expandParameters: true,
    plugin: [markdown, missingExports],
    placeInternalsInOwningModule: true,
    out,
  });
  app.renderer.defineTheme('compact', CompactTheme);
  keepNamesOfUnions(app.converter);
  let exported;
  // The search for missing types runs between these two listeners.
  const before = ({ project }) => (exported = new Set(declarationsOf(project)));
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, before, Infinity);
  app.converter.on(Converter.EVENT_END, ({ project }) => {
    dropInternalConstructors(project);
    expandKeys(project, exported);
    dropUntunableFields(project);
    hideInternalTypes(project, exported);
  });
  return app;
}

/** Shows a long union as the source writes it. The compiler would list all codes of `ErrorCode`. */
function keepNamesOfUnions(converter) {
  const restore = (context, model, node) => {
    if (node && model.type?.types?.length > 8) model.type = converter.convertType(context, node);
  };
  converter.on(Converter.EVENT_CREATE_DECLARATION, (context, model) => {
    if (!model.kindOf(ReflectionKind.Property)) return;
    restore(context, model, context.getSymbolFromReflection(model)?.valueDeclaration?.type);
  });
  converter.on(Converter.EVENT_CREATE_SIGNATURE, (context, signature, node) => {
    for (const key of ['parameters', 'typeParameters']) {
      for (const [i, model] of signature[key]?.entries() ?? [])
        restore(context, model, node?.[key]?.[i]?.type ?? node?.[key]?.[i]?.constraint);
    }
  });
}

/** Users get the objects of the main path from functions, and construct only its errors. */
function dropInternalConstructors(project) {
  for (const constructor of project.getReflectionsByKind(ReflectionKind.Constructor)) {
    const { name, parent } = constructor.parent;
    if (parent.name === 'hearsay' && !name.endsWith('Error')) project.removeReflection(constructor);
  }
}

/** Shows `keyof typeof TABLE` as a list of keys, if users can't import the table. */
function expandKeys(project, exported) {
  for (const model of declarationsOf(project)) {
    const table = model.type?.operator === 'keyof' && model.type.target.queryType?.reflection;
    if (!table || exported.has(table)) continue;
    const keys = table.type.declaration.children.map(({ name }) => new LiteralType(name));
    model.type = new UnionType(keys);
  }
}

/** Users only see `HearsayConfig` through `Tuning`, which omits these fields. */
function dropUntunableFields(project) {
  const find = (name) => declarationsOf(project).find((model) => model.name === name);
  for (const { value } of find('NOT_TUNABLE')?.type.target.elements ?? [])
    project.removeReflection(find('HearsayConfig').getChildByName([value]));
}

/**
 * Lists an unexported type only if an exported one names it, directly or through aliases.
 * Helpers are never listed: links lead to the types they name instead.
 */
function hideInternalTypes(project, exported) {
  const all = declarationsOf(project);
  for (const model of all) {
    model.isUnexported = !exported.has(model);
    model.isHidden = model.isUnexported;
  }
  const listed = new Set(all.filter((model) => exported.has(model)));
  for (const model of listed) {
    model.isHidden = false;
    if (model.isUnexported && !model.type) continue;
    for (const used of namesIn([new ReflectionType(model)])) if (!isHelper(used)) listed.add(used);
  }
}

/** Values, generics and mapped types, which only exist to compute other types. */
const isHelper = (model) =>
  !model.kindOf(ReflectionKind.Interface | ReflectionKind.TypeAlias) ||
  model.typeParameters !== undefined ||
  model.type?.type === 'mapped';
const declarationsOf = (project) => project.children.flatMap(({ children = [] }) => children);
