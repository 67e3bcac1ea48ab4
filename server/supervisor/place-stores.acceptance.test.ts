/** Goal: stores are open to other machines only with TLS and a token, and each wrong file or address is named. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { afterTest } from '#harness/testing/fixtures';
import { TestAuthority } from '#server/grpc/testing/certificates';
import { readClusterFile, writeClusterFile } from '#server/directory/cluster-file';
import type { ClusterFile } from '#server/directory/cluster-record';
import { type PlaceOptions, placeStores } from './place-stores';

const authority = new TestAuthority();
const other = new TestAuthority();
const { ca, tokenFile, folder } = authority;
const security = { ca, tokenFile, ...authority.issue('IP:10.0.0.1,DNS:db.example') };
afterAll(() => [authority, other].forEach((one) => one.remove()));

const place = (options: Partial<PlaceOptions>, known?: ClusterFile) =>
  placeStores({ directory: folder, ...options }, known);

test('without options, the stores are on loopback, and nothing is recorded about a network', () => {
  expect(place({})).toEqual({ addresses: new Map([1, 2, 3].map((id) => [id, `127.0.0.1:${20159 + id}`])) });
});

test.each(['10.0.0.1', '0.0.0.0:20160', '[::]', 'db.example'])(
  'to listen on %s without TLS and a token is refused',
  (listen) => {
    expect(() => place({ listen })).toThrow(
      /can be reached from other machines, so it needs TLS and a token: --ca, --cert, --key and --token-file$/,
    );
  },
);

test.each(['127.0.0.2', 'localhost:7000', '[::1]'])(
  '%s cannot be reached from other machines, so it needs no TLS',
  (listen) => {
    expect(place({ listen, stores: 1 }).addresses.size).toBe(1);
  },
);

test('the stores listen at one address and advertise another one, with ports in the same order', () => {
  const { addresses, network } = place({ listen: '0.0.0.0:7000', advertise: 'db.example:9000', stores: 2, security });
  expect([...addresses.values()]).toEqual(['db.example:9000', 'db.example:9001']);
  expect([...network!.listen.values()]).toEqual(['0.0.0.0:7000', '0.0.0.0:7001']);
});

const wrongToken = join(folder, 'short');
writeFileSync(wrongToken, 'secret');
test.each([
  ['a missing option', { ca, tokenFile }, 'Missing: --cert, --key'],
  ['a missing file', { ...security, ca: '/missing' }, '--ca /missing cannot be read'],
  ['a short token', { ...security, tokenFile: wrongToken }, 'at least 16 letters and digits'],
  [
    'the key of another certificate',
    { ...security, key: other.issue('IP:10.0.0.1').key },
    'is not the key of the certificate',
  ],
  [
    'a certificate of another authority',
    { ...security, ...other.issue('IP:10.0.0.1') },
    'is not signed by the authority',
  ],
  ['an old certificate', { ...security, ...authority.issue('IP:10.0.0.1', -1) }, 'has expired: it is valid until'],
  [
    'a certificate for another address',
    { ...security, ...authority.issue('IP:10.0.0.2') },
    'is not for the advertised address 10.0.0.1:20160, but for',
  ],
])('%s is refused, and no message has the token', (_, files, reason) => {
  const start = (): unknown => place({ listen: '10.0.0.1', security: files });
  expect(start).toThrow(expect.objectContaining({ name: 'ClusterError', message: expect.stringContaining(reason) }));
  expect(start).not.toThrow('secret');
});

test('a clock that is years behind is named as a possible cause', () => {
  const now = jest.spyOn(Date, 'now').mockReturnValue(Date.parse('2001-01-01'));
  afterTest(() => now.mockRestore());
  expect(() => place({ listen: '10.0.0.1', security })).toThrow(
    /is not valid yet: .* the clock of this machine says 2001-01-01/,
  );
});

test('a directory whose stores have left the cluster does not start; the message says how to continue', () => {
  const network = { listen: new Map(), others: new Map([[1, '10.0.0.1:20160']]) };
  const left = { addresses: new Map(), initialized: new Set([1003]), removed: new Set([1003]), network };
  expect(() => place({}, left)).toThrow(
    /all stores in .* have left the cluster\. Start a new one with npx typekv cluster join/,
  );
});

test('a store known to others keeps its address; its record has no token, and earlier releases do not open it', () => {
  const { addresses, network } = place({ listen: '10.0.0.1', stores: 1, security });
  const others = new Map([[1003, '10.0.0.2:20160']]);
  const cluster = { addresses, initialized: new Set([1]), removed: new Set([2]), network: { ...network!, others } };
  writeClusterFile(folder, cluster);
  expect(readClusterFile(folder)).toEqual(cluster);
  const text = readFileSync(join(folder, 'cluster.json'), 'utf8');
  expect(text).not.toContain('a-token-for-tests');
  expect(JSON.parse(text)).toMatchObject({ stores: [] });
  expect(place({}, cluster)).toEqual({ addresses, network: cluster.network });
  expect(() => place({ listen: '10.0.0.1:7000' }, cluster)).toThrow(
    'store 1 has the address 10.0.0.1:20160, where the other machines look for it',
  );
});
