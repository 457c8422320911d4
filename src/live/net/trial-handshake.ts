/**
 * Lets OpenSSL check the own certificate as other members will: in a handshake with itself.
 *
 * Node.js verifies a chain only in a handshake, which is asynchronous. A reload is not, so the
 * handshake runs in a worker thread, in memory, and this thread waits for it.
 */
import type { SecureContextOptions } from 'node:tls';

/** A reason of OpenSSL. */
interface Verdict {
  readonly code?: string;
  readonly message?: string;
}

export const trialHandshake = {
  /** Says why a node with these options refuses their certificate, and what to do. */
  faultOf(options: SecureContextOptions): string | undefined {
    const { code = '', message } = verdictOf(options) ?? warnOfNoVerdict();
    if (message === undefined) return undefined;
    const advice = ADVICE.find(([codes]) => codes.test(code))?.[1] ?? 'reissue it';
    return `OpenSSL rejects the certificate: ${message} (${code}): ${advice}`;
  },
};

const ADVICE: readonly (readonly [codes: RegExp, advice: string])[] = [
  [/ISSUER|SELF_SIGNED|LEAF/, 'supply its root CA, and append intermediates to the certificate'],
  [/PURPOSE/, 'issue it with serverAuth and clientAuth, from a CA that allows both'],
  [/PATH_LENGTH/, 'use fewer intermediates, or a CA that allows them'],
];

/** Undefined if the thread cannot run, for example under `node --permission`. */
function verdictOf(options: SecureContextOptions): Verdict | undefined {
  const threads = process.getBuiltinModule('node:worker_threads');
  const { port1, port2: port } = new threads.MessageChannel();
  const done = new Int32Array(new SharedArrayBuffer(4));
  try {
    const workerData = { options, port, done };
    // Without the flags and preloaded modules of this process.
    const plain = { execArgv: [], env: {}, stdout: true, stderr: true };
    const worker = new threads.Worker(SCRIPT, {
      ...plain,
      eval: true,
      workerData,
      transferList: [port],
    });
    worker.on('error', () => {}); // It has given no verdict then.
    Atomics.wait(done, 0, 0, WAIT_MS_MAX);
    void worker.terminate();
    return threads.receiveMessageOnPort(port1)?.message as Verdict | undefined;
  } catch {
    return undefined;
  } finally {
    port1.close();
  }
}

function warnOfNoVerdict(): Verdict {
  const text =
    'tls: no worker thread is available, so the certificate is checked only in handshakes';
  process.emitWarning(text, 'HearsayWarning');
  return {};
}

/** It takes some 50 ms on an idle machine. */
const WAIT_MS_MAX = 30_000;

/** Text, so that a bundler needs no second file. */
const SCRIPT = `
const { Duplex } = require('node:stream');
const tls = require('node:tls');
const { options, port, done } = require('node:worker_threads').workerData;
function end(error) {
  port.postMessage({ code: error?.code, message: error?.reason ?? error?.message });
  Atomics.store(done, 0, 1);
  Atomics.notify(done, 0);
}
const ends = [1, 0].map((other) => new Duplex({
  read() {},
  write: (chunk, _, next) => setImmediate(() => (ends[other].push(chunk), next())),
}));
const common = { secureContext: tls.createSecureContext(options), rejectUnauthorized: false };
const server = new tls.TLSSocket(ends[0], { ...common, isServer: true, requestCert: true });
const client = tls.connect({ ...common, socket: ends[1], checkServerIdentity() {} });
for (const side of [client, server]) side.on('error', end).on('_tlsError', end);
server.on('secure', () => end(client.ssl.verifyError() ?? server.ssl.verifyError()));
`;
