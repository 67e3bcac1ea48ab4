import { createHash } from 'node:crypto';
import { readFileSync, renameSync } from 'node:fs';
import { join } from 'node:path';

import { packEdition } from '#cli/pack/pack-edition';
import { VERSION } from '#grader/version';

import { OWN_FOLDER } from './saved-base';

/**
 * Puts the TypeKV that runs into a project, as a file. So everybody who has the project can install it: the student,
 * the instructor, and the server that grades each push. The file has the same edition: what this TypeKV does not have
 * of the reference, the project does not have either.
 *
 * @returns the dependency for its `package.json`
 */
export async function addOwnPackage(project: string): Promise<string> {
  const unnamed = join(project, OWN_FOLDER, 'typekv.tgz');
  await packEdition(unnamed);
  // npm takes another file with the same name for the one that it knows.
  const hash = createHash('sha256').update(readFileSync(unnamed)).digest('hex').slice(0, 8);
  const name = `typekv-${VERSION}-${hash}.tgz`;
  renameSync(unnamed, join(project, OWN_FOLDER, name));
  return `file:${OWN_FOLDER}/${name}`;
}

/** A `package.json` of a project that depends on another package of TypeKV in the project. Everything else stays. */
export function withOwnPackage(text: string | undefined, dependency: string): string | undefined {
  return text?.replace(/"file:\.typekv\/typekv-[^"/]+\.tgz"/, JSON.stringify(dependency));
}
