import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { SolutionWatch } from './watch-solution';

const folder = mkdtempSync(join(tmpdir(), 'typekv-watch-'));
afterAll(() => rmSync(folder, { recursive: true }));

function saveByRename(): void {
  writeFileSync(join(folder, 'code.tmp'), 'new');
  renameSync(join(folder, 'code.tmp'), join(folder, 'code.ts'));
}

test('a save by rename, a restart and a stop each abandon the work that is in flight', async () => {
  writeFileSync(join(folder, 'code.ts'), 'first');
  const watch = new SolutionWatch(folder);
  const ends = [saveByRename, () => watch.restart(), () => watch.stop()];
  const signals: AbortSignal[] = [];
  await watch.run((signal) => {
    expect(signals.every(({ aborted }) => aborted)).toBe(true);
    setImmediate(ends[signals.length]!);
    signals.push(signal);
    return new Promise(() => undefined);
  });
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, true, true]);
});

test('an error of the work ends the watch', async () => {
  await expect(new SolutionWatch(folder).run(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
});
