import { createSocket, type Socket as UdpSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, isIPv4, type Server } from 'node:net';
import { HearsayError, type Address, formatAddress, ipOf, portOf } from '../../core/index.ts';
import { loadCrypto } from './load-crypto.ts';
import { codeOf } from './error-code.ts';

/**
 * Large enough for packets of hundreds of nodes at once. Linux limits it to `net.core.rmem_max`.
 */
const RECEIVE_BUFFER_BYTES = 4 * 1024 * 1024;

/**
 * Connections that wait to be accepted. With the 511 of Node.js, half of 1,000 members that start
 * at once would dial again after seconds. Linux limits it to `net.core.somaxconn`.
 */
const BACKLOG = 4096;

/** Attempts to find a port that is free for all sockets. */
const ATTEMPTS_MAX = 32;

/** Start of the ports that IANA assigns to no service. */
const DYNAMIC_PORT_MIN = 49_152;

/** Local address. Port 0: any free port. */
export interface Bind {
  readonly ip: string;
  readonly port: number;
}

/** `tcp`: without UDP, for networks that block it. */
export type Transport = 'udp' | 'tcp';

export interface Sockets {
  /** One for each IP family. Empty if the transport is TCP. */
  readonly udp: readonly UdpSocket[];
  readonly tcp: readonly Server[];
  /** Addresses with the real ports, in the order of the binds. */
  readonly places: readonly Address[];
}

/**
 * Opens UDP and TCP sockets on the same port. All binds with port 0 get the same free port.
 *
 * Rejects with PORT_IN_USE or ADDRESS_UNAVAILABLE.
 */
export async function openSockets(
  binds: readonly Bind[],
  transport: Transport = 'udp',
  platform = process.platform,
): Promise<Sockets> {
  let anyPort = 0;
  for (let attempt = 1; ; attempt++) {
    const opener = new SocketOpener(transport);
    try {
      return await opener.openAll(binds, anyPort);
    } catch (error) {
      await opener.close();
      const mayRetry = binds.some(({ port }) => port === 0);
      const isReserved = platform === 'win32' && codeOf(error) === 'EACCES';
      const isTaken = isReserved || codeOf(error) === 'EADDRINUSE';
      if (!mayRetry || !isTaken || attempt >= ATTEMPTS_MAX)
        throw bindError(error, opener.current, platform);
      // Hyper-V reserves hundreds of ports in a row, and Windows would offer the next of them.
      if (platform === 'win32') anyPort = loadCrypto().randomInt(DYNAMIC_PORT_MIN, 2 ** 16);
    }
  }
}

/** Resolves when the ports are free. */
export async function closeSockets({ tcp, udp }: Pick<Sockets, 'tcp' | 'udp'>): Promise<void> {
  await Promise.all(
    [...tcp, ...udp].map(
      async (socket) =>
        new Promise<void>((resolve) => {
          socket.close(() => resolve());
        }),
    ),
  );
}

/**
 * Sends a datagram, and ignores its errors.
 *
 * Bun asks Linux for the ICMP errors of a socket. After a datagram to a closed port, the next send
 * then fails with that error, whatever its destination. So a failed send is repeated there.
 */
export function sendDatagram(socket: UdpSocket, data: Uint8Array, to: Address): void {
  if (IS_BUN) sendWithRetries(socket, data, to, SEND_RETRIES_MAX);
  else socket.send(data, portOf(to), ipOf(to));
}

function sendWithRetries(socket: UdpSocket, data: Uint8Array, to: Address, retries: number): void {
  socket.send(data, portOf(to), ipOf(to), (error) => {
    try {
      if (error && retries > 0) sendWithRetries(socket, data, to, retries - 1);
    } catch {
      // The socket was closed meanwhile.
    }
  });
}

const IS_BUN = 'bun' in process.versions;
/** At least every second datagram of a burst goes out, so this is enough for a burst of 256. */
const SEND_RETRIES_MAX = 8;

/**
 * Errors that do not affect later packets and connections: too few descriptors or buffers, a
 * connection that was closed early, an ICMP reply to a sent datagram.
 */
const TRANSIENT_ERRORS: ReadonlySet<string> = new Set([
  'EMFILE',
  'ENFILE',
  'ENOBUFS',
  'ENOMEM',
  'ECONNABORTED',
  'ECONNREFUSED',
  'ECONNRESET',
  'EHOSTUNREACH',
  'ENETUNREACH',
]);

/** True if the socket still works after this error. */
export function isTransientError(error: unknown): boolean {
  return TRANSIENT_ERRORS.has(codeOf(error));
}

/** One attempt to open all sockets. */
class SocketOpener {
  /** The last bind, for error messages. */
  current: Bind = { ip: '', port: 0 };
  readonly #transport: Transport;
  readonly #udp: UdpSocket[] = [];
  readonly #tcp: Server[] = [];

  constructor(transport: Transport) {
    this.#transport = transport;
  }

  /** @param anyPort for binds with port 0. With 0, the system chooses. */
  async openAll(binds: readonly Bind[], anyPort: number): Promise<Sockets> {
    const places: Address[] = [];
    let sharedPort = anyPort;
    for (const bind of binds) {
      this.current = bind;
      const port = await this.#openBind(bind.ip, bind.port === 0 ? sharedPort : bind.port);
      if (bind.port === 0) sharedPort = port;
      places.push(formatAddress(bind.ip, port) ?? '');
    }
    return { udp: this.#udp, tcp: this.#tcp, places };
  }

  async close(): Promise<void> {
    await closeSockets({ udp: this.#udp, tcp: this.#tcp });
  }

  /** Returns the real port. */
  async #openBind(ip: string, port: number): Promise<number> {
    let boundPort = port;
    if (this.#transport === 'udp') {
      const udp = await openUdp(ip, port);
      this.#udp.push(udp);
      boundPort = udp.address().port;
    }
    const tcp = await openTcp(ip, boundPort);
    this.#tcp.push(tcp);
    const bound = tcp.address();
    return bound === null || typeof bound === 'string' ? boundPort : bound.port;
  }
}

async function openUdp(ip: string, port: number): Promise<UdpSocket> {
  const family = isIPv4(ip) ? 4 : 6; // The pattern of `isIPv6` takes milliseconds to compile.
  const udp = createSocket({
    type: `udp${family}`,
    ipv6Only: family === 6,
    // Destinations are IP addresses. The default lookup would delay each packet by a turn.
    lookup: (host, _options, done) => done(null, host, family),
  });
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      udp.close(); // A server closes itself then, a datagram socket does not.
      reject(error);
    };
    udp.once('error', fail);
    udp.bind({ address: ip, port, exclusive: true }, () => {
      udp.off('error', fail);
      growReceiveBuffer(udp);
      resolve(udp);
    });
  });
}

/** macOS and the BSDs can refuse a size above `kern.ipc.maxsockbuf`. */
function growReceiveBuffer(udp: UdpSocket): void {
  for (const divisor of [1, 2, 4, 8]) {
    try {
      return udp.setRecvBufferSize(RECEIVE_BUFFER_BYTES / divisor);
    } catch {
      // The socket also works with less.
    }
  }
}

/**
 * Exclusive, like the UDP socket: a shared listener would accept connections to a dead process, but
 * failure detection relies on refused connections.
 */
async function openTcp(ip: string, port: number): Promise<Server> {
  const tcp = createServer({ noDelay: true });
  tcp.listen({ host: ip, port, backlog: BACKLOG, exclusive: true, ipv6Only: !isIPv4(ip) });
  await once(tcp, 'listening');
  return tcp;
}

function bindError(error: unknown, { ip, port }: Bind, platform: NodeJS.Platform): unknown {
  switch (codeOf(error)) {
    case 'EADDRINUSE':
      return new HearsayError(
        'PORT_IN_USE',
        `another process is using ${ip}:${port} (UDP or TCP): choose another port, or 0 for ` +
          'any free port. A node with a name finds the others through `seeds`, or on this ' +
          'machine with `oneMachine`',
        { cause: error },
      );
    case 'EADDRNOTAVAIL':
    case 'EAFNOSUPPORT': // No IPv6 on this machine.
    case 'ENOTFOUND':
      return new HearsayError(
        'ADDRESS_UNAVAILABLE',
        `this machine does not have the address ${ip}: bind to a local one, or bind to ` +
          `0.0.0.0 and advertise ${ip}`,
        { cause: error },
      );
    case 'EACCES':
      return new HearsayError(
        'ADDRESS_UNAVAILABLE',
        platform === 'win32'
          ? `Windows or another program has reserved port ${port}: choose another, or 0 ` +
              'for any free port'
          : `no permission to listen on port ${port}: choose a port above 1023`,
        { cause: error },
      );
    case 'ERR_ACCESS_DENIED':
      return new HearsayError(
        'ADDRESS_UNAVAILABLE',
        'node --permission blocks network access: add --allow-net',
        { cause: error },
      );
    default:
      return error;
  }
}
