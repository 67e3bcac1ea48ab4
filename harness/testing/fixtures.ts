/** Temporary folders, and the cleanup of other things that a test has set up. */
import { makeTemporaryFolder, removeFolder, writeFiles } from '#server/system/files';

import { AFTER_EVERY_TEST } from './after-every-test';

const cleanUps: (() => unknown)[] = [];
AFTER_EVERY_TEST.push(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

/** Calls `cleanUp` after the current test, before the file's `afterEach`. Later cleanups run before earlier ones. */
export function afterTest(cleanUp: () => unknown): void {
  cleanUps.push(cleanUp);
}

/** Call it in a test or in `beforeEach`. The folder is removed after the test. */
export function folderForTest(): string {
  const folder = makeTemporaryFolder('typekv-test-');
  afterTest(() => removeFolder(folder));
  return folder;
}

/** Call it at the top level of a test file. The folder is removed after the file's last test. */
export function folderForFile(): string {
  const folder = makeTemporaryFolder('typekv-test-');
  afterAll(() => removeFolder(folder));
  return folder;
}

/** Writes each file below `folder`, and creates missing folders. */
export function writeBelow(folder: string, files: Readonly<Record<string, string | Uint8Array>>): void {
  writeFiles(folder, new Map(Object.entries(files)));
}
