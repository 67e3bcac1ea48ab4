import { accessSync, constants } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { crc32 } from 'node:zlib';

import { readCache, writeCache } from '#grader/cache-folder';
import { readCacheFile } from '#harness/typescript/cache-file';
import { discardFiles } from '#server/system/files';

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

/**
 * Removes the compiler's incremental build information unless it is as `trustBuildInfo` has seen it. The compiler
 * believes any file that is valid JSON, so a damaged one could hide errors.
 */
export function discardUntrustedBuildInfo(file: string): void {
  if (readCache('type-check', checksumName(file)) !== crc32(readCacheFile(file))) discardFiles(file);
}

/** Call it after the compiler has ended by itself. */
export function trustBuildInfo(file: string): void {
  writeCache('type-check', checksumName(file), crc32(readCacheFile(file)));
}

function checksumName(file: string): string {
  return `${basename(file)}.crc.json`;
}
