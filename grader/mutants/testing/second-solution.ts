/** The second solution lies in the folders of its parts, but a grade needs one folder that has all parts. */
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { PARTS_FOLDER } from '#grader/catalogue/public-files';
import { PROJECT_ROOT } from '#grader/root';
import { PART_FOLDERS } from '#kit/parts';

/** Copies the second solution of each part that has one to `labs`, such as that of lab1 to `labs/lab1`. */
export function copySecondSolution(labs: string): void {
  for (const folder of PART_FOLDERS) {
    const source = join(PROJECT_ROOT, PARTS_FOLDER, folder, 'second-solution');
    if (existsSync(source)) cpSync(source, join(labs, folder), { recursive: true });
  }
}

/** Returns a temporary folder with the second solution. Call it where tests are declared: it is removed after them. */
export function temporarySecondSolution(): string {
  const labs = mkdtempSync(join(tmpdir(), 'typekv-second-solution-'));
  afterAll(() => rmSync(labs, { recursive: true }));
  copySecondSolution(labs);
  return labs;
}
