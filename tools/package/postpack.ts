/**
 * Replaces the `labs/` in the file that `npm pack` has written with generated stubs, because the user may have worked
 * in it. npm packs only what is in the checkout, and the user's files there must stay as they are.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { createSync, extractSync } from 'tar';

import { stubTexts } from '#cli/pack/stub-texts';
import { printError } from '#cli/print';
import { EDITION } from '#grader/catalogue/course';
import { VERSION } from '#grader/version';
import { discardFiles, makeTemporaryFolder, removeFile, writeFiles } from '#server/system/files';
import { treeFiles } from '#server/system/list-files';

const ALL = { isSkipped: () => false };

async function restoreStubs(file: string): Promise<void> {
  const stubs = await stubTexts(EDITION);
  const cwd = makeTemporaryFolder('typekv-package-');
  try {
    extractSync({ file, cwd });
    const root = join(cwd, 'package');
    const paths = treeFiles(root, 'labs', ALL).filter((path) => path !== 'labs/tsconfig.json');
    if (isDeepStrictEqual(new Map(paths.map((path) => [path, readFileSync(join(root, path), 'utf8')])), stubs)) return;
    for (const path of paths) removeFile(join(root, path));
    writeFiles(root, stubs);
    createSync({ file, cwd, gzip: true, portable: true, noMtime: true }, treeFiles(cwd, 'package', ALL));
    printError(
      "The package has the stubs instead of your work in labs/.\nSo its files and checksum differ from npm's list.",
    );
  } finally {
    discardFiles(cwd);
  }
}

const { INIT_CWD = '.', npm_config_pack_destination: destination = '.', npm_config_dry_run: isDryRun } = process.env;
const packed = resolve(INIT_CWD, destination, `typekv-${VERSION}.tgz`);
if (isDryRun !== 'true' && existsSync(packed)) void restoreStubs(packed);
