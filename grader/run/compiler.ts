import { accessSync, constants } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Returns the command that starts the TypeScript compiler. The native compiler is preferred: it is five times faster,
 * and exists for most systems.
 */
export function compilerCommand(): [string, ...string[]] {
  try {
    const native = dirname(require.resolve(`@typescript/typescript-${process.platform}-${process.arch}/package.json`));
    const program = join(native, 'lib', process.platform === 'win32' ? 'tsc.exe' : 'tsc');
    // A virus scanner may have removed the program, and a copied folder may have lost its file modes.
    accessSync(program, constants.X_OK);
    return [program];
  } catch {
    return [process.execPath, require.resolve('typescript/bin/tsc')];
  }
}
