import { Option } from 'commander';

export const LANGUAGES = ['en', 'zh'] as const;
export type Language = (typeof LANGUAGES)[number];

/** `--lang`; the default comes from the environment. */
export function languageOption(): Option {
  return new Option('--lang <language>', 'output language')
    .choices(LANGUAGES)
    .env('HEARSAY_LANG')
    .default(languageOf(process.env), 'from LANG');
}

/** Reads `--lang` without commander, which stops at the first wrong argument. */
export function wantsChinese(words: readonly string[], environment: NodeJS.ProcessEnv): boolean {
  const given = words.flatMap((word, i) =>
    words[i - 1] === '--lang' ? word : (/^--lang=(.*)/.exec(word)?.[1] ?? []),
  );
  return (given.at(-1) ?? environment['HEARSAY_LANG'] ?? languageOf(environment)) === 'zh';
}

/** Selects the language by `LC_ALL`, `LC_MESSAGES` and `LANG`, in this order. */
export function languageOf(environment: NodeJS.ProcessEnv): Language {
  const locale = environment['LC_ALL'] || environment['LC_MESSAGES'] || environment['LANG'] || 'en';
  return locale.toLowerCase().startsWith('zh') ? 'zh' : 'en';
}
