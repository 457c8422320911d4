import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The licences of the packages that these modules belong to. */
export function licences(modules) {
  const packages = new Set(
    modules.map((path) => path.match(/^.*node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/)?.[0]),
  );
  packages.delete(undefined);
  return [...packages]
    .toSorted((a, b) => a.localeCompare(b, 'en'))
    .map((path) => {
      const { license, name, version } = JSON.parse(
        readFileSync(join(path, 'package.json'), 'utf8'),
      );
      const text = readdirSync(path).find((entry) => /^licen[cs]e/i.test(entry));
      const whole = text ? readFileSync(join(path, text), 'utf8') : '';
      return `${name} ${version} (${license})\n\n${whole.trim()}\n\n${'-'.repeat(80)}\n\n`;
    })
    .join('');
}
