import { expect, test } from 'vitest';
import { withFlagNames } from './flag-names.ts';

test('advice of the library names flags, but names in a configuration file stay', () => {
  expect(withFlagNames('check the `secret` option, or set `startAloneAfterMs`')).toBe(
    'check --secret, or set --start-alone-after',
  );
  expect(withFlagNames('set `httpTokens`, `httpCert` and `httpKey`')).toBe(
    'set --http-token-file, --http-cert and --http-key',
  );
  const text = 'agent.yaml:1:1: unknown option `retr`: did you mean `retry`?';
  expect(withFlagNames(text)).toBe(text);
});
