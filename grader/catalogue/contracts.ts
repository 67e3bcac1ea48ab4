import { COURSE_PARTS, PARTS, type Part } from '#kit/parts';

import { loadPartModule } from './part-modules';

/** The `Contracts` of a file of the solution, such as `split.ts`, if it has any. */
export function contractsOf(folder: string, file: string): object | undefined {
  return loadPartModule(folder, 'contracts/index.ts')?.contracts?.[file];
}

/** The parts whose lessons fix the functions. In the others, students choose the design. */
export const PARTS_WITH_CONTRACTS: readonly Part[] = PARTS.filter(({ entryPoints }) => entryPoints === undefined);

/**
 * The folders whose contracts hold in the tests of a part. An optional lab changes the rules of earlier labs, so only
 * its own contracts hold.
 */
export function checkedFolders(partName: string): readonly string[] {
  const part = PARTS_WITH_CONTRACTS.find(({ name }) => name === partName);
  if (part === undefined) return [];
  const checked = part.optional === true ? PARTS.filter(({ lab }) => lab === part.lab) : COURSE_PARTS;
  return checked.map(({ folder }) => folder);
}

/** Whether a function or a method with this name has a contract, so that the course fixes its spelling. */
export function hasContract(name: string): boolean {
  const isIn = (contracts: unknown): boolean =>
    typeof contracts === 'object' && (Object.hasOwn(contracts!, name) || Object.values(contracts!).some(isIn));
  return PARTS_WITH_CONTRACTS.some(({ folder }) => isIn(loadPartModule(folder, 'contracts/index.ts')?.contracts));
}
