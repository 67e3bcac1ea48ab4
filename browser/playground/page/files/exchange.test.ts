import { zipSync } from 'fflate';

import { readZip } from './exchange';

function archive(encoding: BufferEncoding): File {
  const bytes = zipSync({ 'labs/lab1/raw-api.ts': Buffer.from('\n// Größe', encoding) });
  return new File([Uint8Array.from(bytes)], 'labs.zip');
}

test('an import keeps every character, or is refused with the name of the file', async () => {
  expect((await readZip(archive('utf8'), {})).files).toEqual(new Map([['lab1/raw-api.ts', '\n// Größe']]));
  await expect(readZip(archive('latin1'), {})).rejects.toThrow('labs/lab1/raw-api.ts cannot be read: line 2 has bytes');
});

test('an empty file, a text and half an archive are refused by name', async () => {
  for (const content of ['', 'some text, '.repeat(20), archive('utf8').slice(0, 80)])
    await expect(readZip(new File([content], 'my.zip'), {})).rejects.toThrow('my.zip is not a zip archive');
});
