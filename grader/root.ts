import { join } from 'node:path';

import { findProject, isInstalled } from '#harness/typescript/project';

/** The folder of TypeKV, which contains package.json. */
export const PROJECT_ROOT = join(__dirname, '..');

/**
 * Whether TypeKV runs as an installed npm package, and not from a checkout. The package has `dist/`, but no tests or
 * mutants.
 */
export const IS_INSTALLED = isInstalled(PROJECT_ROOT);

/** The user's project that has installed this TypeKV, or has a link to it. */
export function userProject(): string | undefined {
  return findProject(PROJECT_ROOT);
}

/** Loaded before a program (`node -r`), so that Node can load TypeScript. */
export const TYPESCRIPT_HOOK = join(PROJECT_ROOT, 'harness', 'typescript', 'register.js');
