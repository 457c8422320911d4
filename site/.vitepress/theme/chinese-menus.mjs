/** The menus of a Chinese page. Links to English pages keep their English titles. */
export function chineseMenus(theme) {
  const { nav, search, sidebar } = theme;
  const isChinese = ({ text }) => text === '中文';
  return {
    ...theme,
    ...LABELS,
    nav: nav.map((item) => ({ ...item, ...NAV[item.text] })),
    sidebar: [...sidebar.filter(isChinese), ...sidebar.filter((group) => !isChinese(group))],
    outline: { level: theme.outline, label: '本页目录' },
    search: { ...search, options: { ...search.options, translations: SEARCH } },
  };
}

const NAV = {
  Manual: { text: '手册（英文）' },
  Playground: { text: '演练场' },
  中文: { text: 'English', link: '/' },
};

const LABELS = {
  docFooter: { prev: '上一页', next: '下一页' },
  sidebarMenuLabel: '目录',
  returnToTopLabel: '回到顶部',
  skipToContentLabel: '跳到正文',
  darkModeSwitchLabel: '外观',
  darkModeSwitchTitle: '切换到深色模式',
  lightModeSwitchTitle: '切换到浅色模式',
};

const SEARCH = {
  button: { buttonText: '搜索', buttonAriaLabel: '搜索' },
  modal: {
    displayDetails: '显示详情',
    resetButtonTitle: '清空',
    backButtonTitle: '关闭搜索',
    noResultsText: '没有找到',
    footer: { selectText: '打开', navigateText: '切换', closeText: '关闭' },
  },
};
