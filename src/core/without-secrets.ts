/**
 * Hides what has the form of a secret in a message. Messages repeat wrong values, and a secret is
 * easily given to the wrong option. Logs keep them.
 */
export function withoutSecrets(text: string): string {
  const shown = text.replace(SECRETS, HIDDEN);
  return shown.includes('@') ? shown.replace(/\S+/g, withoutLogin) : shown;
}

/**
 * Also hides each value whose name suggests a secret. It is for the output of other programs,
 * because messages of this library have advice after the name of an option.
 *
 * @param variables the environment of that program, whose secrets are hidden without their names
 */
export function withoutNamedSecrets(
  text: string,
  variables: Readonly<Record<string, string | undefined>> = {},
): string {
  let shown = withoutSecrets(text).replace(NAMED_SECRETS, `$1$2$3${HIDDEN}`);
  for (const [name, value = ''] of Object.entries(variables)) {
    const isSecret = value.length >= SECRET_LENGTH_MIN && SECRET_VARIABLE.test(name);
    if (isSecret) shown = shown.replaceAll(value, HIDDEN);
  }
  return shown;
}

const HIDDEN = '[hidden]';
/** A shorter value, such as `true`, is also a part of harmless text. */
const SECRET_LENGTH_MIN = 6;
const NAME =
  '(?:passw(?:or)?d|passphrase|_pass|_pwd|secret|token|credentials?|signature|' +
  '(?:api|access|account|private|secret)[_-]?key)';
const SECRET_VARIABLE = new RegExp(`${NAME}$`, 'i');
const VALUE = String.raw`(?:\\".*?\\"|"(?:\\.|[^"\\\n])*"?|'[^'\n]*'?|\S+)`;
const ASSIGNS = String.raw`\\?["']? {0,8}(?:=>|[=:]) {0,8}`;

/** The groups have the text that stays. */
const NAMED_SECRETS = new RegExp(
  [
    `((?:authorization|cookie)${ASSIGNS}).+`,
    String.raw`((?:${NAME}|\bpwd)${ASSIGNS}|\bpass=|--[\w-]{0,20}${NAME} |\bbearer )${VALUE}`,
    // The login of curl, and a JSON Web Token.
    String.raw`( (?:-u|--user) )[^\s:]+:\S+`,
    String.raw`\beyJ[\w-]{8,}\.[\w.-]+`,
  ].join('|'),
  'gi',
);

const SECRETS = new RegExp(
  [
    // A private key in PEM, which may be cut off, and the same in base64.
    /-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----[\w+/=\s\\]*(?:-----END [A-Z ]{0,20}KEY-----)?/,
    /LS0tLS1CRUdJTi[\w+/=]*/,
    // A token of the HTTP API with its role.
    /\b(?:read|write|admin):[\w.~+/-]{16,}=*/,
    // 32 bytes in base64, as `hearsay keygen` prints them, or 16 bytes, as Serf allows.
    /(?:[A-Za-z\d+/]{43}=|[A-Za-z\d+/]{22}==)(?![\w=])/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'g',
);

/** Hides the login of `scheme://login@host`. A password may contain `/` and `@`. */
function withoutLogin(word: string): string {
  const [scheme, end] = [word.indexOf('://'), word.lastIndexOf('@')];
  return scheme < 0 || end < scheme ? word : word.slice(0, scheme + 3) + HIDDEN + word.slice(end);
}
