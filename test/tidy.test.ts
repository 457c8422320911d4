/** Checks the rules of the project for all files. `tidy/rules.test.ts` tests the checks. */
import { expect, test } from 'vitest';
import { bannedNames } from './tidy/banned-names.ts';
import { forbiddenImports, ownIndexImports } from './tidy/imports.ts';
import { deadAnchors, deadLinks, unlistedPages, unpackedLinks } from './tidy/links.ts';
import { lockfileHoles, machineTraces } from './tidy/machine-paths.ts';
import { longLines } from './tidy/long-lines.ts';
import { untestedPages } from './tidy/samples.ts';
import type { Problem } from './tidy/source.ts';
import { slowStarts } from './tidy/startup.ts';
import { translationGaps } from './tidy/translations.ts';
import { exists, readTree } from './tidy/tree.ts';

const tree = readTree();
const json = (path: string) => JSON.parse(tree.find((one) => one.path === path)?.text ?? '{}');
const registryUrl = process.env['npm_config_registry']; // npm sets it.
const registry = registryUrl === undefined ? undefined : new URL(registryUrl).host;

const checks: Record<string, () => Problem[]> = {
  'folders import only the allowed folders': () => forbiddenImports(tree),
  'no file imports the index of its own folder': () => ownIndexImports(tree),
  'quick commands do not load the lab': () => slowStarts(tree),
  'pure folders use no banned names': () => bannedNames(tree),
  'lines are short': () => longLines(tree),
  'links are not broken': () => deadLinks(tree, exists),
  'links lead to headings': () => deadAnchors(tree),
  'the index links to each page of the manual': () => unlistedPages(tree),
  'links of the package are not broken': () => unpackedLinks(tree, json('package.json').files),
  'tests run the samples of the guide': () => untestedPages(tree),
  'translations are complete': () => translationGaps(tree),
  'no file names a path or registry of this machine': () => machineTraces(tree, registry),
  'the lockfile is complete': () => lockfileHoles(json('package-lock.json')),
  'the lockfile of the site is complete': () => lockfileHoles(json('site/package-lock.json')),
};

test.each(Object.keys(checks))('%s', (name) => {
  const problems = checks[name]?.() ?? [];
  const lines = problems.map(({ path, line, what }) => `${path}:${line}: ${what}`);
  if (lines.length > 0) expect.fail(`\n${lines.join('\n')}\n`);
});
