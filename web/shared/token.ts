/** The token of a link that ends with `#token=…`. A fragment is not sent to any server. */
const KEY = 'token';

takeLinkedToken();
// Opening a new link in the same tab changes only the fragment.
addEventListener('hashchange', () => takeLinkedToken() && location.reload());

/** Kept until the browser tab is closed. */
export const token = sessionStorage.getItem(KEY) ?? undefined;

export const tokenHeaders: Readonly<Record<string, string>> =
  token === undefined ? {} : { authorization: `Bearer ${token}` };

/** Stores the token and starts the page again. Without a token, signs out. */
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
