import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Security } from '#server/grpc/security';

/** A certificate authority for tests, with its files in a temporary directory. */
export class TestAuthority {
  readonly folder = mkdtempSync(join(tmpdir(), 'typekv-certificates-'));
  readonly ca = join(this.folder, 'ca.pem');
  readonly tokenFile = join(this.folder, 'token');

  constructor(token = 'a-token-for-tests') {
    this.openssl('req', '-x509', ...NEW_KEY, '-subj', '/CN=test authority', '-keyout', 'ca-key.pem', '-out', 'ca.pem');
    writeFileSync(this.tokenFile, `${token}\n`, { mode: 0o600 });
  }

  /** @param names for example `IP:127.0.0.1,DNS:localhost` */
  issue(names: string, days = 1): { readonly cert: string; readonly key: string } {
    const name = `${names.replace(/\W/g, '-')}${days}`;
    writeFileSync(join(this.folder, 'extensions'), `basicConstraints=critical,CA:FALSE\nsubjectAltName=${names}\n`);
    this.openssl(
      'req',
      '-new',
      ...NEW_KEY,
      '-subj',
      '/CN=test store',
      '-keyout',
      `${name}-key.pem`,
      '-out',
      'request.pem',
    );
    const signed = ['-CA', 'ca.pem', '-CAkey', 'ca-key.pem', '-days', String(days), '-extfile', 'extensions'];
    this.openssl('x509', '-req', '-in', 'request.pem', ...signed, '-out', `${name}.pem`);
    return { cert: join(this.folder, `${name}.pem`), key: join(this.folder, `${name}-key.pem`) };
  }

  /** The credentials of a store with a certificate for `names`. Without `names`, the credentials of a client. */
  security(names?: string, days?: number): Security {
    const files = names === undefined ? undefined : this.issue(names, days);
    return {
      ca: readFileSync(this.ca),
      token: readFileSync(this.tokenFile, 'latin1').trim(),
      ...(files && { identity: { certificate: readFileSync(files.cert), key: readFileSync(files.key) } }),
    };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }

  private openssl(...words: string[]): void {
    execFileSync('openssl', words, { cwd: this.folder, stdio: 'pipe' });
  }
}

const NEW_KEY = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];
