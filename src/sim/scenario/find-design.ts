import { nearestName } from '../../core/setting-text.ts';
import { FieldError } from './field-error.ts';

type NamedDesigns = Readonly<Record<string, { readonly aliases?: readonly string[] }>>;

/** Returns the key of the design with this name or alias. Case does not count. */
export function findDesign(name: string, designs: NamedDesigns): string | undefined {
  if (Object.hasOwn(designs, name)) return name;
  const plain = name
    .normalize('NFKC')
    .trim()
    .toLowerCase()
    .replaceAll(/[\s_]+/g, '-');
  return Object.keys(designs).find(
    (key) => key === plain || designs[key]!.aliases?.includes(plain),
  );
}

/** @throws FieldError if no design has this name or alias */
export function designKey(name: string, designs: NamedDesigns): string {
  const key = findDesign(name, designs);
  if (key !== undefined) return key;
  if (/\.[cm]?[jt]s$/.test(name))
    throw new FieldError(['design'], `a scenario file cannot load code: pass --design "${name}"`);
  const keys = Object.keys(designs);
  const nearest = nearestName(name, [
    ...keys,
    ...Object.values(designs).flatMap(({ aliases = [] }) => aliases),
  ]);
  const advice =
    nearest === undefined ? `choose one of ${keys.join(', ')}` : `did you mean ${nearest}?`;
  throw new FieldError(['design'], `there is no design "${name}": ${advice}`);
}
