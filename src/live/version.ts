/** The version of package.json. A copy, because a bundled application does not have that file. */
export const version: string = '0.9.0';

/** Recorded in replay files. */
export const BUILD = `hearsay ${version}`;
