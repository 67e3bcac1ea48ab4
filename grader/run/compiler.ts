import { dirname, join } from 'node:path';

/**
 * The program of the compiler, with its first arguments. The native compiler needs a fifth of the time, and exists for
 * most systems.
 */
export function compilerCommand(): [string, ...string[]] {
  try {
    const native = dirname(require.resolve(`@typescript/typescript-${process.platform}-${process.arch}/package.json`));
    return [join(native, 'lib', process.platform === 'win32' ? 'tsc.exe' : 'tsc')];
  } catch {
    return [process.execPath, require.resolve('typescript/bin/tsc')];
  }
}
