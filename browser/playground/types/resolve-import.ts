/**
 * The file that an import names: `#kit/errors` → `kit/errors.ts`.
 *
 * @param importer the importing file: `labs/lab1/raw-api.ts`
 * @returns `undefined` for a package
 */
export function resolveImport(name: string, importer: string): string | undefined {
  const file = name.startsWith('.') ? new URL(name, `file:///${importer}`).pathname.slice(1) : inFolder(name);
  return file?.replace(/(?:\.[jt]s)?$/, '.ts');
}

function inFolder(name: string): string | undefined {
  if (!name.startsWith('#')) return undefined;
  const path = name.slice(1);
  // Solutions for the first release import parts as `#lab1/…`.
  return /^lab\d/.test(path) ? `labs/${path}` : path;
}
