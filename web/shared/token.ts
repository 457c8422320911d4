/** The token of a link that ends with `#token=…`. A fragment is not sent to any server. */
const KEY = 'token';
/** The role before a token in a token file, and the comment after it. */
const AROUND_TOKEN = /^\s*(?:read|write|admin)[:\s]|#.*/g;

takeLinkedToken();
// Opening a new link in the same tab changes only the fragment.
addEventListener('hashchange', () => takeLinkedToken() && location.reload());

/** Kept until the browser tab is closed. */
export const token = sessionStorage.getItem(KEY)?.replaceAll(AROUND_TOKEN, '').trim();

export const tokenHeaders: Readonly<Record<string, string>> =
  token === undefined ? {} : { authorization: `Bearer ${token}` };

/** Stores a token or its line in a token file, and reloads the page. Without one, signs out. */
export function signIn(given?: string): void {
  if (given === undefined) sessionStorage.removeItem(KEY);
  else sessionStorage.setItem(KEY, given);
  location.reload();
}

function takeLinkedToken(): boolean {
  const [, linked] = /^#token=(.+)$/.exec(location.hash) ?? [];
  if (linked === undefined) return false;
  sessionStorage.setItem(KEY, linked);
  history.replaceState(null, '', location.pathname + location.search);
  return true;
}
