import type { ComponentChildren, JSX } from 'preact';
import { language, LANGUAGES, setLanguage, textsOf, type Language } from './language.ts';
import { setTheme, theme, THEMES, type Theme } from './theme.ts';

const TEXTS = {
  en: {
    language: 'Language',
    theme: 'Theme',
    system: 'System theme',
    light: 'Light',
    dark: 'Dark',
  },
  zh: { language: '语言', theme: '配色', system: '跟随系统', light: '浅色', dark: '深色' },
};

/** Title, navigation, and the choice of language and colours. */
export function PageHeader(props: { title: string; children?: ComponentChildren }): JSX.Element {
  const texts = textsOf(TEXTS);
  return (
    <header class="page-header">
      <h1>{props.title}</h1>
      {props.children}
      <span class="spacer" />
      <select
        aria-label={texts.language}
        value={language.value}
        onChange={(event) => setLanguage(event.currentTarget.value as Language)}
      >
        {Object.entries(LANGUAGES).map(([tag, name]) => (
          <option key={tag} value={tag} lang={tag}>
            {name}
          </option>
        ))}
      </select>
      <select
        aria-label={texts.theme}
        value={theme.value}
        onChange={(event) => setTheme(event.currentTarget.value as Theme)}
      >
        {THEMES.map((name) => (
          <option key={name} value={name}>
            {texts[name]}
          </option>
        ))}
      </select>
    </header>
  );
}
