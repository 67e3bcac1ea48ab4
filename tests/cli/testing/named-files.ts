import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The scripts that npm runs by itself when it packs or installs a package. */
const LIFECYCLE = /^(?:pre|post)?(?:install|pack|prepare)$/;

/** The files that the `package.json` of an unpacked package names for its users, but that the package lacks. */
export function missingNamedFiles(folder: string): readonly string[] {
  const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Record<string, object>;
  const scripts = Object.entries(manifest['scripts'] ?? {}).filter(([name]) => LIFECYCLE.test(name));
  const named = [
    ...scripts.flatMap(([, command]) => String(command).match(/\S+\.[jt]s\b/g) ?? []),
    // For a pattern, its folder must exist.
    ...['bin', 'main', 'types', 'exports'].flatMap((key) => paths(manifest[key])).map((path) => path.split('*')[0]!),
    // Patterns such as `#tools/*` serve only a checkout.
    ...paths(manifest['imports']).filter((path) => !path.includes('*')),
  ];
  return named.filter((path) => !existsSync(join(folder, path)));
}

function paths(value: unknown): readonly string[] {
  return typeof value === 'string' ? [value] : Object.values(value ?? {}).flatMap(paths);
}
