import { test } from 'vitest';
import type { JoinClusterOptions } from '../../src/entries/hearsay.ts';
import { certifier } from '../live/security/certifier.ts';
import { ipOf, KernelLab, PORT } from './kernel-lab.ts';
import { prepareRounds } from './rounds.ts';

/** Identities may be texts instead of files. */
const certified = certifier({ file: String });

/** Two values share a packet, or one nearly fills it. */
const SIZES = [300, 380, 505, 900, 1020, 1100, 1180, 1260, 1340];

const overIpv6 = (host: number): Partial<JoinClusterOptions> => ({
  bind: `[::]:${PORT}`,
  advertise: `[${ipOf(host, 6)}]:${PORT}`,
  seeds: host === 1 ? [] : [`[${ipOf(1, 6)}]:${PORT}`],
});

test.concurrent.for<{
  what: string;
  /** Maximum length in the UDP header. */
  udpBytes: number;
  optionsOf: (host: number) => Partial<JoinClusterOptions>;
}>([
  {
    what: 'IPv4 without a key',
    udpBytes: 1260,
    optionsOf: () => ({ secret: 'none', insecure: true }),
  },
  { what: 'IPv6 with an advertised address', udpBytes: 1240, optionsOf: overIpv6 },
  {
    what: 'IPv6 with identities',
    udpBytes: 1240,
    optionsOf: (host) => ({ ...overIpv6(host), ...certified(`n${host}`) }),
  },
  {
    what: 'IPv4 with packetBytesMax',
    udpBytes: 1024 + 48,
    optionsOf: () => ({ tuning: { packetBytesMax: 1024 } }),
  },
])('all sizes pass an MTU of 1280: $what', async ({ udpBytes, optionsOf }, context) => {
  const lab = await KernelLab.open(context, 2);
  for (const host of [1, 2]) {
    await lab.router.sh(`ip link set to${host} mtu 1280`);
    await lab.host(host).sh('ip link set eth0 mtu 1280');
  }
  // The first fragment has the UDP header, so no packet with fragments passes.
  await lab.router.filter([`udp length > ${udpBytes} counter drop`]);
  const members = await lab.startAll(optionsOf);
  const useEveryFeature = await prepareRounds(members);
  await useEveryFeature(SIZES);
  context.expect(await lab.router.sh('nft list ruleset')).toContain('counter packets 0 ');
});
