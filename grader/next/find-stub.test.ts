import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { folderForFile } from '#harness/testing/fixtures';
import { findStub } from './find-stub';

const home = folderForFile();

test('a stub is found in a file of Windows, beside a file of macOS and a part that was not handed in', () => {
  const folder = join(home, 'lab1');
  mkdirSync(folder);
  writeFileSync(join(folder, '._raw-api.ts'), '\0\x05\x16\x07');
  writeFileSync(
    join(folder, 'raw-api.ts'),
    "\ufeff// A comment.\r\nthrow new NotImplemented('lab1: rawGet');\r\n",
    'utf16le',
  );
  const stub = { name: 'rawGet', file: join(folder, 'raw-api.ts'), line: 2 };
  expect(findStub({ kind: 'stub', folder: 'lab1', name: 'rawGet' }, [join(home, 'lab0'), folder])).toEqual(stub);
});
