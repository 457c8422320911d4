import { expect, test } from 'vitest';
import { exposureOf, httpSettings, type HttpOptions } from './http-options.ts';

const TOKEN = 'f'.repeat(32);

function refusal(options: HttpOptions): string {
  try {
    httpSettings(options);
    return 'none';
  } catch (error) {
    return (error as Error).message;
  }
}

test('a port alone is for this machine', () => {
  expect(httpSettings({})).toBeUndefined();
  expect(httpSettings({ http: '8080' })).toMatchObject({ host: '127.0.0.1', port: 8080 });
  expect(httpSettings({ http: 'localhost:0' })).toMatchObject({ host: '127.0.0.1', port: 0 });
  expect(httpSettings({ http: '[::1]:8080' })).toMatchObject({ host: '::1', port: 8080 });
  for (const http of ['', 'a.example:80', '127.0.0.1', ':80', '99999', '127.0.0.1:99999', '-1']) {
    expect(refusal({ http })).toMatch(/^http: .*8080/);
  }
});

test('other machines need a certificate, or the option insecure', () => {
  const http = '10.0.0.4:8443';
  const [httpCert, httpKey] = [import.meta.filename, import.meta.filename]; // Not read as PEM here.
  const httpTokens = [`read:${TOKEN}`];
  const options = { http, httpTokens, httpCert, httpKey };
  expect(httpSettings(options)?.tls).toBeDefined();
  expect(httpSettings({ http, insecure: true })?.tls).toBeUndefined();
  const warning = (given: HttpOptions) => exposureOf(httpSettings({ ...given, insecure: true })!);
  expect(warning({ http })).toMatch(/^anyone on the network has admin access/);
  expect(warning({ http, httpTokens })).toMatch(/^HTTP API tokens are sent unencrypted/);
  expect([warning(options), warning({ http: '0' })]).toEqual([undefined, undefined]);
  expect(refusal({ http })).toMatch(/^http: .*10\.0\.0\.4: .*`httpCert`/);
  expect(httpSettings({ ...options, httpTokens: undefined })?.tokens.roleOf(null)).toBe('none');
  expect(refusal({ http, httpTokens })).toMatch(/^http: other machines/);
  expect(refusal({ http, httpCert })).toMatch(/^httpCert: .*`httpKey`/);
  expect(refusal({ ...options, httpCert: '/none' })).toMatch(/^httpCert: \/none cannot be read/);
});

test('the other options need http', () => {
  expect(refusal({ httpTokens: [`read:${TOKEN}`] })).toMatch(/^httpTokens: .*`http`/);
  expect(refusal({ allowImpairments: true })).toMatch(/^allowImpairments: .*`http`/);
  expect(refusal({ allowImpairments: false })).toBe('none');
});

test('an invalid token is refused without showing it', () => {
  const given = (...httpTokens: string[]) => refusal({ http: '0', httpTokens });
  expect(given(`read:${TOKEN}`, `write ${TOKEN}=`, `admin: ${TOKEN}`)).toBe('none');
  expect(given('# none', '')).toMatch(/^httpTokens: the list is empty/);
  expect(given()).toMatch(/^httpTokens: the list is empty/);
  for (const text of [TOKEN, `root:${TOKEN}`, `none:${TOKEN}`, 'read:short', `read:${TOKEN} x`]) {
    const message = given(`read:${TOKEN}`, text);
    expect(message).toMatch(/^httpTokens: line 2 .*read, write or admin/);
    expect(message).not.toContain('fff');
  }
});
