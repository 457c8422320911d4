/** Reads the hand-written manual of the last release, and finds what it shows. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { LAST_RELEASE } from '../build.ts';

export interface Page {
  /** Relative to the root of the release. */
  readonly path: string;
  readonly text: string;
}

/** Names by their import path. */
export type Names = ReadonlyMap<string, readonly string[]>;

/** Generated API pages, the upgrade page and pages for contributors promise nothing. */
const NO_PROMISE = /^docs\/(api\/|contributing\/|upgrade\.md)|\.(svg|png)$/;

/** Names and abbreviated paths that the manual shows in its prose, but that no sample imports. */
const NAMES_IN_PROSE: Readonly<Record<string, string>> = {
  hearsay: `Answers Cache ClusterEvent Confirmations DiscoveryOptions JoinClusterOptions
    LockLostError Member Members ProbeFailure ReceivedMessage Ring ServiceInstance ServiceMessage
    Services Topic UsageError reloadCertificates`,
  'hearsay/designs/hearsay': '',
  'hearsay/fastify': 'clusterRoutes',
  'hearsay/hono': 'clusterRoutes',
  'hearsay/lab': `GossipDone GossipProgram GossipWorld LabProgram UsageError converge detect
    estimateConverge rumor`,
  'hearsay/net': '',
  'hearsay/postgres': 'postgresReferee postgresSeeds',
  'hearsay/sim': 'recordReplay runReplay runScenario',
  'hearsay/testing': 'DataAgreement Fault WorldError memoryReferee',
};

/** Returns its pages and examples. */
export function readManual(): Page[] {
  const folder = LAST_RELEASE.build();
  const filesIn = (name: string): string[] =>
    readdirSync(join(folder, name), { recursive: true, encoding: 'utf8' }).map(
      (path) => `${name}/${path.replaceAll('\\', '/')}`,
    );
  return ['README.md', 'README.zh-CN.md', ...filesIn('docs'), ...filesIn('examples')]
    .filter((path) => !NO_PROMISE.test(path) && statSync(join(folder, path)).isFile())
    .map((path) => ({ path, text: readFileSync(join(folder, path), 'utf8') }));
}

/** Returns the first group of each match on any page, without duplicates. */
export function findAll(pages: readonly Page[], pattern: RegExp): string[] {
  return [
    ...new Set(pages.flatMap(({ text }) => [...text.matchAll(pattern)].map(([, it]) => it!))),
  ];
}

/** Returns the import paths that the manual mentions, each with the names that it shows. */
export function namesIn(pages: readonly Page[]): Names {
  const names = new Map<string, string[]>();
  const add = (path: string, list: string): void => {
    const more = list.replaceAll(/\btype | as \w+|: \w+/g, '').match(/\w+/g) ?? [];
    names.set(path, [...new Set([...(names.get(path) ?? []), ...more])]);
  };
  for (const path of findAll(pages, /[`'](hearsay(?:\/[a-z./-]*[a-z])?)[`']/g)) add(path, '');
  const imports = /\{([\w\s,:]*)\}\s*(?:from |= (?:require|await import)\()'(hearsay[\w./-]*)'/g;
  for (const { text } of pages)
    for (const [, list, path] of text.matchAll(imports)) add(path!, list!);
  for (const [path, list] of Object.entries(NAMES_IN_PROSE)) add(path, list);
  return names;
}

/** Returns the words after `hearsay` in each command line, up to any shell syntax. */
export function commandLinesIn(pages: readonly Page[]): string[][] {
  const joined = pages.map(({ path, text }) => ({
    path,
    text: text.replaceAll(/\\\n[\s/#]*/g, ''),
  }));
  const lines = findAll(joined, /(?:^|[\s`($/])hearsay ((?:'[^'\n]*'|"[^"\n]*"|[^`\n|&;<>#)])+)/g);
  return lines.map((line) =>
    (line.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? []).map((word) =>
      word.replaceAll(/(['"])(.*?)\1/g, '$2'),
    ),
  );
}
