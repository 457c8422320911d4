/** True if a value of `--design` names a file. No protocol of the lab has a dot or a slash. */
export function isDesignPath(design: string): boolean {
  return /[./\\]/.test(design);
}

/** Returns the file of `--design` in a command line. */
export function designPathIn(words: readonly string[]): string | undefined {
  const given = words.flatMap((word, i) =>
    words[i - 1] === '--design' ? word : (/^--design=(.*)/s.exec(word)?.[1] ?? []),
  );
  return given.slice(-1).find(isDesignPath);
}
