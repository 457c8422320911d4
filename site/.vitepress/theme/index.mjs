import { dataSymbol, useData } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { computed, onMounted, provide, watch, watchPostEffect } from 'vue';
import { chineseMenus } from './chinese-menus.mjs';
import { languageOf } from './language.mjs';
import './site.css';

export default {
  extends: DefaultTheme,
  setup() {
    const data = useData();
    const { page, isDark, theme } = data;
    // The locales of VitePress would give each language a search of its own.
    const language = () => languageOf(page.value.relativePath);
    const menus = computed(() => (language() === 'en' ? theme.value : chineseMenus(theme.value)));
    provide(dataSymbol, { ...data, theme: menus });
    onMounted(() => {
      watchPostEffect(() => (document.documentElement.lang = language()));
      // The playground reads this choice.
      watch(isDark, (dark) => localStorage.setItem('theme', dark ? 'dark' : 'light'));
    });
  },
};
