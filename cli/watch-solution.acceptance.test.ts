import { renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { UsageError } from '#grader/usage-error';
import { folderForFile } from '#harness/testing/fixtures';
import { writeFiles } from '#server/system/files';

import { SolutionWatch } from './watch-solution';

const folder = folderForFile();

function saveByRename(): void {
  writeFileSync(join(folder, 'code.tmp'), 'new');
  renameSync(join(folder, 'code.tmp'), join(folder, 'code.ts'));
}

test('a save by rename, a restart and a stop each abandon the work that is in flight', async () => {
  writeFileSync(join(folder, 'code.ts'), 'first');
  const watch = new SolutionWatch(folder, () => undefined);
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

test.each(['lab1/.util/text.ts', 'lab1/.text.ts', 'lab1/node_modules/text/index.ts'])(
  'a change of %s starts a round, because a part can import it',
  async (path) => {
    const watch = new SolutionWatch(folder, () => undefined);
    const rounds = [() => writeFiles(folder, new Map([[path, 'new']])), () => watch.stop()];
    await watch.run(async () => rounds.shift()!());
    expect(rounds).toEqual([]);
  },
);

test('an error of the work ends the watch', async () => {
  const watch = new SolutionWatch(folder, () => undefined);
  await expect(watch.run(() => Promise.reject(new Error('broken')))).rejects.toThrow('broken');
});

test('the watch reports a folder that vanishes during the work, and a mistake of the user, and continues', async () => {
  writeFileSync(join(folder, 'code.ts'), 'first');
  const problems: string[] = [];
  const watch = new SolutionWatch(folder, (message) => {
    problems.push(message);
    if (problems.length === 1) renameSync(`${folder}-away`, folder);
    else watch.stop();
  });
  await watch.run(async () => {
    if (problems.length > 0) throw new UsageError('Rename Lab1/.');
    renameSync(folder, `${folder}-away`);
    throw new Error('any step can fail without the folder');
  });
  expect(problems).toEqual([`The folder ${folder} is missing. The watch continues when it is back.`, 'Rename Lab1/.']);
});
