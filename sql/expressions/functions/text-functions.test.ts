import { createHash } from 'node:crypto';

import { testSession } from '#sql/testing/memory-sql';

test.each([
  ['MD5', 'md5'],
  ['SHA', 'sha1'],
  ['SHA1', 'sha1'],
])("%s equals Node's digest for every length up to three blocks", async (name, algorithm) => {
  const session = await testSession();
  for (let length = 0; length <= 192; length++) {
    const message = Buffer.from(Uint8Array.from({ length }, (_, i) => 131 * i + 17 * length));
    const digest = createHash(algorithm).update(message).digest('hex');
    expect(await session.run(`SELECT ${name}(X'${message.toString('hex')}')`)).toContain(digest);
  }
});
