import { readFileSync } from 'node:fs';

/** Version in package.json, two folders up from `src/agent` and from `dist/agent`. */
export const version: string = (
  JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  }
).version;

/** Recorded in replay files. */
export const BUILD = `hearsay ${version}`;
