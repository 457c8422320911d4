// A short layout for TypeDoc's Markdown: a heading for each name and method, a line for each field.
import { posix } from 'node:path';
import { slug } from 'github-slugger';
import { makeRecursiveVisitor, ReflectionKind as Kind } from 'typedoc';
import { MarkdownTheme, MarkdownThemeContext } from 'typedoc-plugin-markdown';

const GROUPS = {
  Functions: Kind.Function,
  Classes: Kind.Class,
  Constants: Kind.Variable,
  Types: Kind.Interface | Kind.TypeAlias,
};
const TAGS = { '@throws': 'Throws', '@returns': 'Returns' };
/** Longer signatures get a line for each parameter. */
const COLUMNS_MAX = 80;

export const importPath = (name) => (name === 'hearsay' ? name : `hearsay/${name}`);

export class CompactTheme extends MarkdownTheme {
  render(page) {
    if (!page.model.kindOf(Kind.Module)) return '';
    return `${new ModulePage(this, page, this.application.options).text()}\n`;
  }
}

class ModulePage extends MarkdownThemeContext {
  text() {
    const { name, children } = this.page.model;
    const index = posix.relative(posix.dirname(`api/${name}`), 'reference/api.md');
    const again = children.filter((child) => child.isReference());
    const exported = children.filter((child) => !child.isUnexported);
    return paragraphs(
      '<!-- `npm run docs` makes this page from the comments in src/. -->',
      `# ${importPath(name)}`,
      `Everything you can import from \`${importPath(name)}\`. [API](${index}) lists all paths.`,
      again.length > 0 && `Also exported here: ${this.#links(again)}.`,
      Object.entries(GROUPS).map(([title, kind]) =>
        this.#group(
          title,
          exported.filter((child) => child.kindOf(kind)),
        ),
      ),
      this.#group(
        'Types that are not exported',
        children.filter((child) => child.isUnexported && !child.isHidden),
      ),
    );
  }

  /** Leads to the nearest heading, because fields have none. */
  urlTo(reflection) {
    if (reflection.isReference()) return this.urlTo(reflection.getTargetReflectionDeep());
    let top = reflection;
    while (!top.parent.kindOf(Kind.Module)) top = top.parent;
    const isMethod = reflection.parent === top && reflection.signatures;
    const file = top.parent === this.page.model ? '' : super.urlTo(top.parent);
    return `${file}#${slug(titleOf(isMethod ? reflection : top))}`;
  }

  #group(title, members) {
    const sorted = members.toSorted((a, b) => a.name.localeCompare(b.name, 'en'));
    return sorted.length > 0 && [`## ${title}`, sorted.map((one) => this.#declaration(one))];
  }

  #declaration(model) {
    const own = model.children ?? [];
    const methods = own.filter((child) => child.signatures);
    const bases = model.extendedTypes
      ?.filter((type) => type.reflection ?? (type.package !== 'hearsay' && !type.typeArguments))
      .map((type) => this.#type(type));
    return [
      `### ${titleOf(model)}`,
      this.#comment(model.comment),
      model.typeParameters && !model.type && `Generic: \`${model.name}${generics(model)}\`.`,
      this.#notes(model.typeParameters),
      bases?.length > 0 && `Extends ${bases.join(' and ')}.`,
      model.signatures?.map((signature) => this.#signature(signature)),
      model.indexSignatures?.map((signature) => this.partials.indexSignature(signature, {})),
      model.type && this.#definition(model),
      methods.length > 8 &&
        `Methods: ${this.#links(methods.filter(({ name }) => name[0] !== '['))}.`,
      this.#fields(own.filter((child) => !child.signatures)),
      methods.map((method) => [
        `#### ${titleOf(method)}`,
        this.#comment(method.comment),
        method.signatures.map((signature) => this.#signature(signature)),
      ]),
    ];
  }

  /** The right side of a type alias, or the type of a constant. */
  #definition(model) {
    const { type } = model;
    if (type.declaration?.children) return this.#fields(type.declaration.children);
    if (type.type === 'union' && (type.elementSummaries || fieldsOf(type).length > 0)) {
      return [`\`${model.name}${generics(model)}\` is one of:`, this.#cases(type).join('\n')];
    }
    const start = model.kindOf(Kind.Variable)
      ? `const ${model.name}:`
      : `type ${model.name}${generics(model)} =`;
    const line = `${start} ${this.#plain(type)}`;
    const isList = type.type === 'union' && line.length > COLUMNS_MAX;
    const [call] = type.declaration?.signatures ?? [];
    return [
      code(
        isList
          ? [start, ...type.types.map((one) => one.stringify('unionElement'))].join('\n  | ')
          : line,
      ),
      this.#comment(call?.comment),
      this.#notes(call?.parameters ?? fieldsOf(type)),
      this.#seeAlso([type]),
    ];
  }

  /** Lists the cases of a union, and those of a union in it that is not exported. */
  #cases({ types, elementSummaries }) {
    return types.flatMap((type, i) => {
      const { isUnexported, type: inner, typeParameters = [], comment } = type.reflection ?? {};
      if (isUnexported && inner?.elementSummaries) {
        const given = new Map(typeParameters.map(({ name }, n) => [name, type.typeArguments?.[n]]));
        const fill = (text) => text.replaceAll(/(?<=: )\w+/g, (name) => given.get(name) ?? name);
        return this.#cases(inner).map(fill);
      }
      const summary = this.helpers.getCommentParts(elementSummaries?.[i] ?? []);
      return item(this.#type(type), summary || this.#comment(comment), this.#notes(fieldsOf(type)));
    });
  }

  #signature(signature) {
    const { parameters = [], typeParameters = [], parent, type } = signature;
    const isNew = parent.kindOf(Kind.Constructor);
    const start = isNew
      ? `new ${parent.parent.name}`
      : `${parent.flags.isStatic ? 'static ' : ''}${nameOf(parent)}`;
    const list = parameters.map((one) => `${nameOf(one)}: ${this.#plain(one.type)}`);
    const around = (text) =>
      `${start}${generics(signature)}(${text})${isNew ? '' : `: ${this.#plain(type)}`}`;
    const line = around(list.join(', '));
    const fits = line.length <= COLUMNS_MAX || list.length === 0;
    const given = [...typeParameters, ...parameters];
    const types = given.map((one) => one.type);
    const notes = this.#notes([...given, ...[...types, type].flatMap(fieldsOf)]);
    return [
      code(fits ? line : around(`\n  ${list.join(',\n  ')},\n`)),
      this.#comment(signature.comment, notes),
      this.#seeAlso(isNew ? types : [...types, type]),
    ];
  }

  #fields(fields) {
    const lines = fields.map((field) => {
      const { type, comment } = field.getSignature ?? field;
      const [call] = field.signatures ?? type?.declaration?.signatures ?? [];
      const shown = type ? this.#type(type) : this.partials.functionType(field.signatures ?? []);
      const text = this.#comment(comment ?? call?.comment);
      const notes = this.#notes(call?.parameters ?? fieldsOf(type));
      return item(`**\`${nameOf(field)}\`**: ${shown}`, text, notes);
    });
    return lines.join('\n');
  }

  /** Lists the parameters or fields that have a comment. */
  #notes(parts = []) {
    return parts
      .filter(({ comment }) => comment?.hasVisibleComponent())
      .map((part) => item(`\`${nameOf(part)}\`: ${this.#comment(part.comment)}`))
      .join('\n');
  }

  #comment(comment, notes = '') {
    if (comment === undefined) return notes;
    const tags = comment.blockTags.map(({ tag, content }) => {
      const text = this.helpers.getCommentParts(content);
      if (tag === '@example') return text.replace('```ts\n', '```typescript\n');
      if (tag !== '@throws') return `${TAGS[tag] ?? tag} ${text}`;
      const marked = text.replaceAll(
        /`.*?`|\b(\w+Error|[A-Z]+(?:_[A-Z]+)+|[A-Z]{6,})\b/g,
        (all, name) => (name ? `\`${name}\`` : all),
      );
      return `${TAGS[tag]} ${marked.replace(/\.?$/, '.')}`;
    });
    return paragraphs(this.helpers.getCommentParts(comment.summary), notes, tags);
  }

  #type(type) {
    const text = `\`\` ${this.#plain(type)} \`\``.replace(/^`` ([^`]*) ``$/, '`$1`');
    const used = listedNamesIn([type]);
    if (used.length === 1 && !type.declaration) return `[${text}](${this.urlTo(used[0])})`;
    return used.length === 0 ? text : `${text} (${this.#links(used)})`;
  }

  /** A type as one line of TypeScript, without the links and escapes of Markdown. */
  #plain(type) {
    return this.partials
      .someType(type)
      .replaceAll(/\[(`[^`]*`)\]\([^)]*\)/g, '$1')
      .replaceAll(/\\(.)|`` (.*?) ``|`(.*?)`|\*(\w+)\*/g, '$1$2$3$4')
      .replaceAll(/\s+/g, ' ')
      .replaceAll(/(^|[<(]|(?<=(?:[:,]|=>) )) ?\| /g, '$1')
      .replaceAll('; }', ' }')
      .replaceAll('__namedParameters', 'options')
      .trim();
  }

  #seeAlso(types) {
    const used = listedNamesIn(types);
    return used.length > 0 && `See ${this.#links(used)}.`;
  }

  #links(models) {
    return models.map((model) => `[${model.name}](${this.urlTo(model)})`).join(', ');
  }
}

function titleOf(model) {
  const { name, parent } = model;
  if (model.kindOf(Kind.Constructor)) return `new ${parent.name}()`;
  // With a dot, the method `Cluster.counters` would have the anchor of the type `ClusterCounters`.
  if (!parent.kindOf(Kind.Module))
    return `${parent.name}: ${name.replace(/\[(.*)\]/, 'Symbol.$1')}()`;
  const twins = parent.children.filter((one) => !one.isHidden && slug(one.name) === slug(name));
  const number = twins.filter(({ id }) => id <= model.id).length;
  return `${name}${model.kindOf(Kind.Function) ? '()' : ''}${number > 1 ? ` (${number})` : ''}`;
}

function nameOf({ name, flags }) {
  const plain = name.replace('__namedParameters', 'options').replace('[', '[Symbol.');
  return `${flags.isRest ? '...' : ''}${plain}${flags.isOptional ? '?' : ''}`;
}

function generics({ typeParameters }) {
  const list = typeParameters?.map(({ name, type, default: usual }) =>
    [name, type && `extends ${type}`, usual && `= ${usual}`].filter(Boolean).join(' '),
  );
  return list ? `<${list.join(', ')}>` : '';
}

/** Returns the fields of the object types that are written inside a type. */
function fieldsOf(type) {
  const inner = type?.types ?? type?.typeArguments ?? [];
  return type?.declaration?.children ?? inner.flatMap(fieldsOf);
}

/** Returns the documented declarations that the types name. */
export function namesIn(types) {
  const found = new Set();
  const visitor = makeRecursiveVisitor({
    reference({ reflection }) {
      if (reflection?.parent.kindOf(Kind.Module)) found.add(reflection);
    },
    reflection: ({ declaration }) => visit(declaration),
  });
  function visit(model) {
    model.type?.visit(visitor);
    model.traverse(visit);
  }
  for (const type of types) type?.visit(visitor);
  return [...found];
}

/** Like `namesIn`, but replaces each hidden alias with the listed types that it names. */
function listedNamesIn(types) {
  const found = new Set(namesIn(types));
  for (const model of found) {
    if (!model.isHidden || !model.kindOf(Kind.TypeAlias)) continue;
    for (const used of namesIn([model.type])) found.add(used);
  }
  return [...found].filter((model) => !model.isHidden);
}

const code = (text) => `\`\`\`typescript\n${text};\n\`\`\``;
const paragraphs = (...parts) => parts.flat(Infinity).filter(Boolean).join('\n\n');

function item(head, text, below) {
  const lines = [text ? `${head}\\\n${text}` : head, below].filter(Boolean).join('\n');
  return `- ${lines.replaceAll(/\n+/g, '\n  ')}`;
}
