import { expect, test } from 'vitest';
import { drawSecret, drawSecretBeside, keysIn, parseSecret } from './secret.ts';

test('a new secret has another id than each given one, and other words do no harm', () => {
  const secrets = [drawSecret()];
  while (secrets.length < 80)
    secrets.push(drawSecretBeside(keysIn(`none, ${secrets.join()},hunter2`)));
  expect(new Set(secrets.map((secret) => parseSecret(secret).id)).size).toBe(80);
});
