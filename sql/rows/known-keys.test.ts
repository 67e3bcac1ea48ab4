import { bytesOf } from '#kit/bytes';

import { KnownKeys } from './known-keys';

const KEY = bytesOf('key');
const OLD = bytesOf('old');

function knownKeys(): KnownKeys {
  return new KnownKeys({
    get: () => Promise.resolve(OLD),
    batchGet: (keys) => Promise.resolve(keys.map(() => OLD)),
    scan: () => Promise.resolve([]),
    put: () => undefined,
    delete: () => undefined,
    lock: () => undefined,
  });
}

test('a read that is answered after a delete of its key does not bring the old value back', async () => {
  const known = knownKeys();
  const read = known.get(KEY);
  known.delete(KEY);
  await read;
  expect(await known.get(KEY)).toBeUndefined();
});
