import { join, sep } from 'node:path';

/** The folder of TypeKV, which contains package.json. */
export const PROJECT_ROOT = join(__dirname, '..');

/**
 * Whether TypeKV runs as an installed npm package, and not from a checkout. The package has `dist/`, but no tests or
 * mutants.
 */
export const IS_INSTALLED = PROJECT_ROOT.split(sep).includes('node_modules');

/** Loaded before a program (`node -r`), so that Node can load TypeScript. */
export const TYPESCRIPT_HOOK = join(PROJECT_ROOT, 'harness', 'typescript', 'register.js');
