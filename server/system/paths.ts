/** Spells and compares paths, without looking at the disk. This file also runs in a browser. */
import platformPath, { sep } from 'node:path';

/** A path with `/`, which every system accepts: for results that must be equal everywhere, and for links. */
export function withSlashes(path: string, separator: string = sep): string {
  return path.replaceAll(separator, '/');
}

/** Whether `path` is `folder` or lies in it. On Windows, case and separators do not matter. */
export function isBelow(folder: string, path: string, system = platformPath): boolean {
  const relative = system.relative(folder, path);
  return relative.split(system.sep)[0] !== '..' && !system.isAbsolute(relative);
}

/**
 * Makes `path` absolute, and spells the folders that it shares with `model` as they are spelled there. On Windows, an
 * editor may start a program of `C:\kv` in the folder `c:\kv`, and then equal paths would differ as strings.
 */
export function spelledLike(model: string, path: string, system = platformPath): string {
  return system.resolve(model, system.relative(model, path));
}
