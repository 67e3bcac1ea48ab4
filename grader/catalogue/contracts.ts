import type { Property } from '#harness/verdict/property';

import type { FunctionGroups } from './part-exports';
import { loadPartModule } from './part-modules';

/** The `Contracts` of a file of the solution, such as `split.ts`, if it has any. */
export function contractsOf(folder: string, file: string): object | undefined {
  return loadPartModule(folder, 'contracts/index.ts')?.contracts?.[file];
}

/**
 * The functions of the solution that a violation in a scripted test is about, in a part without contracts. Empty if
 * the violation says nothing about the function.
 */
export function checkedFunctions(
  test: { readonly id: string; readonly part: string },
  property: string,
): FunctionGroups {
  const { byTest, byProperty, otherwise } = loadPartModule(test.part, 'contracts/index.ts')?.checkedFunctions ?? {};
  return byTest?.[test.id] ?? byProperty?.[property as Property] ?? otherwise ?? [];
}
