/** Compares names and keys: `n2` comes before `n10`. */
export const { compare } = new Intl.Collator('en', { numeric: true });
