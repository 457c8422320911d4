import { expect, test } from 'vitest';
import { udpBytesMaxTo } from './udp-limits.ts';

test.for([
  [8192, '127.0.0.1 ::1 10.1.2.3 172.31.0.1 192.168.0.1 100.64.0.1 fdaa::2 fe80::1%eth0'],
  [1232, '11.0.0.1 172.32.0.1 100.128.0.1 203.0.113.9 2001:db8::1 ::ffff:203.0.113.9'],
] as const)('responses have up to %i bytes for %s', ([bytes, ips]) => {
  expect(ips.split(' ').filter((ip) => udpBytesMaxTo(ip) !== bytes)).toEqual([]);
});
