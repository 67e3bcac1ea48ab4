import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Script } from 'node:vm';

import { cacheFolder } from '#grader/cache-folder';
import { htmlBundle } from './html-bundle';

test('the bundle is one script without imports', () => {
  const made = htmlBundle();
  expect(() => new Script(made)).not.toThrow();
  expect(made).not.toMatch(/\b(require|import)\(/);
});

test('a script is built again after an edit of a file that it imports from another folder', async () => {
  const folder = mkdtempSync(join(cacheFolder('tests'), 'page-'));
  const script = { name: 'page', entryPoint: `.cache/tests/${basename(folder)}/page/main.ts` };
  try {
    mkdirSync(join(folder, 'page'));
    writeFileSync(join(folder, 'page', 'main.ts'), "import '../other';");
    for (const word of ['one', 'two']) {
      writeFileSync(join(folder, 'other.ts'), `console.log('${word}');`);
      // A file that has just been written keeps a script out of the cache.
      await setTimeout(100);
      expect(htmlBundle(script)).toContain(word);
    }
  } finally {
    rmSync(folder, { recursive: true });
    for (const name of readdirSync(cacheFolder('builds')))
      if (name.includes(basename(folder))) rmSync(join(cacheFolder('builds'), name));
  }
});
