export const languageOf = (page) => (page.endsWith('.zh-CN.md') ? 'zh-CN' : 'en');
