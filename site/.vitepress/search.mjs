// VitePress sends the functions of `miniSearch` to the browser as text, so they use no other names.
export const search = {
  provider: 'local',
  options: {
    _render(text, env, md) {
      const isLeftOut = env.relativePath.startsWith('files/');
      return isLeftOut ? '' : md.render(text, env);
    },
    miniSearch: {
      options: {
        // Chinese has no spaces, so each two neighbouring characters count as a word.
        tokenize: (text) =>
          (
            text
              .replace(/pubsub/gi, 'pub sub')
              .replace(/fan-out/gi, 'fanout')
              .match(/\p{sc=Han}+|[\p{sc=Latin}\d_]+/gu) ?? []
          ).flatMap((word) =>
            /^\p{sc=Han}{2}/u.test(word)
              ? Array.from(word.slice(1), (_, i) => word.slice(i, i + 2))
              : word,
          ),
        // Makes "invalidate", "invalidated" and "invalidation" one word, and "port" and "ports".
        processTerm: (word) =>
          word
            .toLowerCase()
            .replace(/(?<=..[^s])s$/, '')
            .replace(/(?<=.{4})(ence|ing|ion|ed|e)$/, ''),
      },
      searchOptions: {
        fuzzy: (word) => (word.length > 5 ? 0.2 : false),
        boostDocument: (id, _word, { titles }) => {
          // Pages that explain come before pages that list options or names.
          const weights = [
            [/\/concepts\.html/, 5],
            [/\/(guide|recipes)\/[^/]+$|\/getting-started\.html/, 3],
            [/\/lab\/(?!designs)[^/]+$/, 2.5],
            [/\/api\//, 0.5],
          ];
          const weight = weights.find(([pages]) => pages.test(id))?.[1] ?? 1;
          return titles.length === 0 ? weight * 1.5 : weight;
        },
      },
    },
  },
};

/** Corrects the roles in the search dialog of VitePress, which has controls inside controls. */
export const searchRoles = {
  name: 'search-roles',
  enforce: 'pre',
  transform(code, id) {
    if (!id.endsWith('VPLocalSearchBox.vue')) return undefined;
    return code
      .replaceAll('<kbd :aria-label', '<kbd role="img" :aria-label')
      .replace(/role="button".*?aria-haspopup="listbox"/s, 'role="dialog" aria-modal="true"')
      .replace(/(:id="'localsearch-item-'.*?role="option")\s*>\s*<a/s, 'role="none"><a $1');
  },
};
