import { createHash } from 'node:crypto';

import { md5, sha1 } from './digests';

test.each([
  ['md5', md5],
  ['sha1', sha1],
])("%s equals Node's for every length up to three blocks", (algorithm, digest) => {
  for (let length = 0; length <= 192; length++) {
    const message = Uint8Array.from({ length }, (_, i) => 131 * i + 17 * length);
    expect(digest(message)).toBe(createHash(algorithm).update(message).digest('hex'));
  }
});
