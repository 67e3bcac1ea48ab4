import type { Precompiled } from '#cli/debug/precompiled';

import type { Files } from '../program/interface';
import type { TypeChecker } from './type-checker';

/**
 * Compiles the files that the student has written.
 * @param compiler is called only if there are such files, so that stubs run without waiting for the compiler
 */
export async function precompileSolution(
  solution: Files,
  compiler: () => Promise<TypeChecker>,
): Promise<Readonly<Record<string, Precompiled>>> {
  const compiled: Record<string, Precompiled> = Object.fromEntries(Object.keys(solution).map((path) => [path, null]));
  const written = Object.entries(solution).filter(([path, text]) => text !== TYPEKV_STUBS[path]);
  if (written.length === 0) return compiled;
  try {
    const loaded = await compiler();
    await Promise.all(written.map(async ([path, text]) => (compiled[path] = await loaded.compile(path, text))));
  } catch (error) {
    const advice = 'Your code needs the TypeScript compiler, which failed. Reload the page.';
    throw new Error(`${advice} ${(error as Error).message}`, { cause: error });
  }
  return compiled;
}
