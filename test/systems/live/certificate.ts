import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from './real-programs.ts';

export interface Certificate {
  readonly certFile: string;
  readonly keyFile: string;
  /** PEM text. */
  readonly cert: string;
  readonly key: string;
}

/** Creates a certificate for 127.0.0.1 and `node`, which is its own authority. Needs `openssl`. */
export async function createCertificate(folder: string): Promise<Certificate> {
  const [certFile, keyFile] = [join(folder, 'node.crt'), join(folder, 'node.key')];
  const create = 'req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -subj /CN=node';
  const names = ['-addext', 'subjectAltName=IP:127.0.0.1,DNS:node'];
  const files = ['-out', certFile, '-keyout', keyFile];
  await runProgram('openssl', [...create.split(' '), ...names, ...files]);
  const [cert, key] = [readFileSync(certFile, 'utf8'), readFileSync(keyFile, 'utf8')];
  return { certFile, keyFile, cert, key };
}
