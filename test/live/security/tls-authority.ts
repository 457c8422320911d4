import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { TlsTexts } from '../../../src/net/index.ts';

const NEW_KEY = '-nodes -newkey ec -pkeyopt ec_paramgen_curve:prime256v1';
const CONFIG = 'database=index\nserial=serial\nnew_certs_dir=.\nunique_subject=no\npolicy=names';
export const DAY_MS = 86_400_000;

/** An X.509 authority with P-256 keys. Needs `openssl`. */
export class TlsAuthority {
  readonly #folder: string;

  constructor(parent: string) {
    this.#folder = mkdtempSync(join(parent, 'ca-'));
    writeFileSync(join(this.#folder, 'config'), `[own]\n${CONFIG}\n[names]\nCN=supplied\n`);
    writeFileSync(join(this.#folder, 'index'), '');
    this.#openssl(
      `req -x509 ${NEW_KEY} -subj /CN=${basename(this.#folder)} -keyout ca.key -out ca`,
    );
  }

  /** The period of validity is in days from now. */
  issue(from = -1, to = 1): TlsTexts {
    const time = (days: number): string =>
      new Date(Date.now() + days * DAY_MS).toISOString().replaceAll(/[-:T]|\.\d+/g, '');
    this.#openssl(`req ${NEW_KEY} -subj /CN=node -keyout key -out request`);
    this.#openssl(
      'ca -batch -config config -name own -md sha256 -rand_serial -cert ca -keyfile ca.key ' +
        `-notext -in request -out cert -startdate ${time(from)} -enddate ${time(to)}`,
    );
    const read = (file: string): string => readFileSync(join(this.#folder, file), 'utf8');
    return { cert: read('cert'), key: read('key'), ca: read('ca') };
  }

  #openssl(command: string): void {
    execFileSync('openssl', command.split(' '), { cwd: this.#folder, stdio: 'pipe' });
  }
}
