import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { afterEach, expect, test, vi } from 'vitest';
import { dnsSettings } from './dns-options.ts';

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

test.for([
  ['0.0.0.0:53', 'IPv4', ['10.0.0.1', '10.0.0.2']],
  ['[::]:53', 'IPv6', ['fd00::1', 'fd00::2']],
  ['[0:0::0]:53', 'IPv6', ['fd00::1', 'fd00::2']],
] as const)(
  '%s is refused if a reply could come from another address',
  ([serveDns, family, ips]) => {
    const eth0 = ips.map((address) => ({ address, family, internal: false }));
    vi.spyOn(os, 'networkInterfaces').mockReturnValue({ eth0 } as never);
    syncBuiltinESMExports();
    expect(() => dnsSettings({ serveDns })).toThrow(`such as ${ips[0]}`);
    eth0.pop();
    expect(dnsSettings({ serveDns })).toMatchObject({ port: 53 });
  },
);
