/** Which names a solution may import, and the messages about imports. */
import { isBuiltin } from 'node:module';

import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import { forbiddenMessage } from '#harness/workers/loader/globals';
import { isOfferedNodeModule } from '#harness/workers/loader/node-api/node-modules';
import { showPath } from '#harness/workers/loader/show-path';

/** The standard spelling of an import: `#kit/limits` for `typekv/kit/limits.js`, and `node:assert` for `assert`. */
export function standardName(written: string): string {
  if (isBuiltin(written)) return written.replace(/^(?:node:)?/, 'node:');
  return written.replace(/^(?:#|typekv\/)(kit\/.*?)(?:\.[jt]s)?$/, '#$1');
}

/**
 * Whether a solution may import this shared module. Engines and `make-folder` are excluded because they reach the real
 * disk, `part-list` because it has state, and names with `..` because they could lead anywhere. The interface that
 * lab7a implements is not an engine.
 */
export function isForSolutions(name: string): boolean {
  if (name === '#kit/engines/engine-backend' || isOfferedNodeModule(name)) return true;
  const [folder, ...path] = name.split(/[\\/]/);
  if (path.length === 0 || path.some((step) => step === '..' || step === '.' || step === '')) return false;
  // Node reads a name as a URL, so `part%2Dlist` is another spelling of `part-list`.
  const isPlain = path.every((step) => /^[\w-]+(?:\.\w+)*$/.test(step));
  return folder === '#labs' || (folder === '#kit' && isPlain && !/^(?:engines$|make-folder|part-list)/i.test(path[0]!));
}

/**
 * Checks that the argument of `require` is a string. A solution can call `require` directly, and an object could
 * convert to a different name on each use.
 */
export function checkName(name: unknown, importer: string): string {
  if (typeof name === 'string') return name;
  throw new ForbiddenCall(
    `${show(importer)} imports a module by a value of type ${typeof name}. Name the module by a string.`,
  );
}

/** Why a solution may not import the module with this standard name; `undefined` if it may. */
export function refusalOfImport(name: string): string | undefined {
  if (isForSolutions(name)) return undefined;
  if (isBuiltin(name)) return forbiddenMessage(name);
  return (
    `'${name}' is not available to a solution. Instead: import '#kit/…' without its engines, parts such as ` +
    `'#labs/lab1/…', or your own files.`
  );
}

/** @param name `#labs/lab2a/log` */
export function laterPartRule(name: string): string {
  return (
    `'${name}' is in a later part, or in one that this part does not build on. ` +
    'Instead: move what you import from it to a helper beside the folders of the parts, such as labs/util.ts.'
  );
}

export function refusedPath(name: string, importer: string | undefined): string {
  const [meant] = /\blab\d\w*\/[\w/-]+/i.exec(name) ?? [];
  const advice =
    meant === undefined
      ? 'Put a shared helper beside the folders of the parts, as labs/util.ts.'
      : `Import other parts by name, '#labs/${meant.toLowerCase()}'.`;
  return `${show(importer)} imports '${name}', which is outside of its part. ${advice}`;
}

export function importedBy(name: string, importer: string | undefined): string {
  return importer === undefined ? '' : ` ('${name}' is imported by ${show(importer)})`;
}

export function show(file: string | undefined): string {
  return file === undefined ? 'the host' : showPath(file);
}
