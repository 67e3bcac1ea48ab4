/** Which parts the course uses. An edition that `pack --only-own-labs` wrote says so in its `package.json`. */
import { UsageError } from '#grader/usage-error';
import { COURSE_PARTS, PARTS, type Part } from '#kit/parts';

import manifest from '../../package.json';

let isOnly = (manifest as { typekv?: { onlyOwnLabs?: boolean } }).typekv?.onlyOwnLabs === true;

/** Whether the course uses none of TypeKV's parts. */
export function hasOnlyOwnLabs(): boolean {
  return isOnly;
}

/** Overrides the setting of the edition in this process. */
export function setOnlyOwnLabs(only: boolean): void {
  isOnly = only;
}

/** The parts that a project has, and that its commands accept. */
export function usedParts(): readonly Part[] {
  return isOnly ? PARTS.filter(({ isOwnLab }) => isOwnLab === true) : PARTS;
}

export function usedFolders(): readonly string[] {
  return [...new Set(usedParts().map(({ folder }) => folder))];
}

/** The parts that a command means if the user names none. */
export function defaultParts(): readonly Part[] {
  return isOnly ? usedParts() : COURSE_PARTS;
}

/**
 * @param parts the parts or suites that the user means by `name`
 * @throws UsageError if the course does not use them
 */
export function requireUsed(name: string, parts: readonly Part[]): void {
  if (isOnly && parts.some(({ isOwnLab }) => isOwnLab !== true))
    throw new UsageError(`This course does not use ${name}. Its labs: ${usedFolders().join(', ')}.`);
}
