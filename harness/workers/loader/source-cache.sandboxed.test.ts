import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type * as CompiledFilesFile from '#harness/workers/loader/compiled-files';
import type * as SourceCacheFile from '#harness/workers/loader/source-cache';

const FOLDER = join(__dirname, '..', '..', '..', '.cache', 'solution-code');
const NAME = `test-${process.pid}`;

const entries = (): readonly string[] => readdirSync(FOLDER).filter((name) => name.startsWith(NAME));
afterEach(() => entries().forEach((name) => rmSync(join(FOLDER, name))));

/** Looks up `texts` with an empty in-memory cache, as a new process would. Returns the number of cache misses. */
function inNewProcess(texts: readonly string[]): number {
  let made = 0;
  jest.isolateModules(() => {
    /* eslint-disable @typescript-eslint/no-require-imports */
    const { cached, keepValuesIn } = require('#harness/workers/loader/source-cache') as typeof SourceCacheFile;
    const { CompiledFiles } = require('#harness/workers/loader/compiled-files') as typeof CompiledFilesFile;
    /* eslint-enable @typescript-eslint/no-require-imports */
    keepValuesIn(new CompiledFiles());
    for (const text of texts) {
      const value = cached('length', `/solution/${NAME}/log.ts`, text, () => {
        made++;
        return { length: text.length };
      });
      expect(value).toEqual({ length: text.length });
    }
  });
  return made;
}

test('what is made of a text is made once, also for the next process', () => {
  expect(inNewProcess(['one', 'one', 'other text'])).toBe(2);
  expect(inNewProcess(['one'])).toBe(0);
});

test('an entry that another process has not finished, or that is of another text, does not count', () => {
  inNewProcess(['one']);
  const entry = join(FOLDER, entries()[0]!);
  writeFileSync(entry, readFileSync(entry).subarray(0, -1));
  expect(inNewProcess(['one'])).toBe(1);
  expect(inNewProcess(['one'])).toBe(0);
});

test('of many texts of one file, few are kept', () => {
  inNewProcess(Array.from({ length: 100 }, (_, i) => 'x'.repeat(i)));
  expect(entries().length).toBeLessThanOrEqual(16);
});

test('an entry that is damaged in the middle is made again', () => {
  const text = 'damaged in the middle';
  inNewProcess([text]);
  const [entry] = entries();
  const file = join(FOLDER, entry!);
  const content = readFileSync(file, 'latin1');
  writeFileSync(file, content.replace('}', '}}'));
  expect([inNewProcess([text]), inNewProcess([text])]).toEqual([1, 0]);
});
