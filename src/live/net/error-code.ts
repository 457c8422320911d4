/** Returns the code of a system error, such as `ECONNREFUSED`, or an empty text. */
export function codeOf(error: unknown): string {
  // Not `instanceof Error`, because errors of Node.js come from another realm in jest.
  const code = (error as { code?: unknown } | null | undefined)?.code;
  return typeof code === 'string' ? code : '';
}
