import { readFileSync } from 'node:fs';

import { TestAuthority } from '#server/grpc/testing/certificates';

import { protectionOf } from './protection';

const authority = new TestAuthority();
const files = authority.issue('IP:127.0.0.1');
const identity = { certificate: readFileSync(files.cert), key: readFileSync(files.key) };
const cluster = authority.security('DNS:store');
afterAll(() => authority.remove());

test('a server on loopback uses TLS exactly if it is given a certificate', () => {
  const { ca, tokenFile } = authority;
  const listen = '127.0.0.1';
  expect(protectionOf({ listen, ...files }, undefined)).toEqual({ identity });
  expect(protectionOf({ listen, ...files, ca, tokenFile }, undefined)).toEqual({ identity, password: cluster.token });
  expect(protectionOf({ listen }, cluster)).toEqual({ password: cluster.token });
});

test('a given certificate replaces that of the cluster', () =>
  expect(protectionOf({ listen: '0.0.0.0', ...files }, cluster)).toEqual({ identity, password: cluster.token }));
