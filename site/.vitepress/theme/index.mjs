import { useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { onMounted, watch, watchPostEffect } from 'vue';
import { languageOf } from './language.mjs';
import './site.css';

export default {
  extends: DefaultTheme,
  setup() {
    const { page, isDark } = useData();
    onMounted(() => {
      // The locales of VitePress would give each language a search of its own.
      watchPostEffect(() => (document.documentElement.lang = languageOf(page.value.relativePath)));
      // The playground reads this choice.
      watch(isDark, (dark) => localStorage.setItem('theme', dark ? 'dark' : 'light'));
    });
  },
};
