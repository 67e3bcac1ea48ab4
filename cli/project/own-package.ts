import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { packEdition } from '#cli/pack/pack-edition';
import { EDITION } from '#grader/catalogue/course';
import { thisEdition } from '#grader/edition';
import { VERSION } from '#grader/version';
import { replaceFile } from '#server/system/files';

import { OWN_FOLDER } from './saved-base';

/**
 * Copies the running TypeKV into a project, as a package archive. So everyone with the project can install TypeKV: the
 * student, the instructor, and the server that grades each push. The archive is the same edition as the running TypeKV,
 * so it reveals no additional reference solutions.
 *
 * @returns the dependency for the project's `package.json`
 */
export async function addOwnPackage(project: string): Promise<string> {
  const unnamed = join(project, OWN_FOLDER, 'typekv.tgz');
  await packEdition(unnamed, { reference: thisEdition(EDITION).reference });
  // Put a hash into the file name: npm would mistake a new archive with the same name for the one in its cache.
  const hash = createHash('sha256').update(readFileSync(unnamed)).digest('hex').slice(0, 8);
  const name = `typekv-${VERSION}-${hash}.tgz`;
  replaceFile(unnamed, join(project, OWN_FOLDER, name));
  return `file:${OWN_FOLDER}/${name}`;
}

/** Points the TypeKV dependency of a project's `package.json` at another archive. Everything else is unchanged. */
export function withOwnPackage(text: string | undefined, dependency: string): string | undefined {
  return text?.replace(/"file:\.typekv\/typekv-[^"/]+\.tgz"/, JSON.stringify(dependency));
}
