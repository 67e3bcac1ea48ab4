/** Which names a solution may import, and the messages about imports. */
import { isBuiltin } from 'node:module';

import { ForbiddenCall } from '#harness/workers/loader/solution-error';
import { forbiddenMessage } from '#harness/workers/loader/globals';
import { isOfferedNodeModule } from '#harness/workers/loader/node-api/node-modules';
import { showPath } from '#harness/workers/loader/show-path';

import manifest from '../../../package.json';

/** The standard spelling of an import: `#kit/limits` for `typekv/kit/limits.js`, and `node:assert` for `assert`. */
export function standardName(written: string): string {
  if (isBuiltin(written)) return written.replace(/^(?:node:)?/, 'node:');
  return written.replace(/^(?:#|typekv\/)(kit\/.*?)(?:\.[jt]s)?$/, '#$1');
}

/** The modules and folders of the kit that have their own entry in `exports`, and are hidden or not. */
function kitEntries({ areHidden }: { readonly areHidden: boolean }): readonly string[] {
  return Object.entries<object | string | null>(manifest.exports)
    .filter(([, target]) => (target === null || Object.keys(target).includes('typekv-solution')) === areHidden)
    .flatMap(([entry]) => /^\.\/kit\/([\w/-]+?)(?:\/\*)?$/.exec(entry)?.[1] ?? []);
}

/**
 * What `exports` in `package.json` hides from a solution, as paths below `kit/`. A solution gets its engine from its
 * caller, and `part-list` is read through `parts`.
 */
export const HIDDEN_IN_KIT = kitEntries({ areHidden: true });

/** The modules in a hidden folder that a solution may import, such as the interface that lab7a implements. */
export const OFFERED_IN_KIT = kitEntries({ areHidden: false });

/** Whether a solution may import this shared module. Names with `..` are refused because they could lead anywhere. */
export function isForSolutions(name: string): boolean {
  if (OFFERED_IN_KIT.some((path) => name === `#kit/${path}`) || isOfferedNodeModule(name)) return true;
  const [folder, ...path] = name.split(/[\\/]/);
  if (path.length === 0 || path.some((step) => step === '..' || step === '.' || step === '')) return false;
  // Node reads a name as a URL, so `part%2Dlist` is another spelling of `part-list`.
  const isPlain = path.every((step) => /^[\w-]+(?:\.\w+)*$/.test(step));
  const isHidden = HIDDEN_IN_KIT.some((hidden) => path.join('/').toLowerCase().startsWith(hidden));
  return folder === '#labs' || (folder === '#kit' && isPlain && !isHidden);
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
export function refusalOfImport(name: string, folder?: string): string | undefined {
  if (isForSolutions(name)) return undefined;
  if (isBuiltin(name)) return forbiddenMessage(name, { folder });
  return (
    `'${name}' is not available to a solution. Instead: import '#kit/…' without its engines, parts such as ` +
    `'#labs/lab1/…', or your own files.`
  );
}

/** The module of the kit that runs lab2a. */
const START_RAFT = { name: '#kit/raft/start-raft', part: 'lab2a' };

/** The given code that a solution with these parts gets for a module of the kit; `undefined` if it gets the module. */
export function replacementFor(name: string, parts: ReadonlyMap<string, string>): string | undefined {
  if (name !== START_RAFT.name || !parts.has(START_RAFT.part)) return undefined;
  return parts.has('lab2c') ? '#cluster/start-raft' : '#cluster/start-raft-without-snapshots';
}

/** The folder of the part whose code an import runs; `undefined` if it runs none. @param name a standard name */
export function partOfImport(name: string): string | undefined {
  if (name === START_RAFT.name) return START_RAFT.part;
  return name.startsWith('#labs/') ? name.split('/')[1] : undefined;
}

/** @param name `#labs/lab2a/log` */
export function laterPartRule(name: string): string {
  return (
    `'${name}' is in a later part, or in one that this part does not build on. ` +
    'Instead: move what you import from it to a helper beside the folders of the parts, such as labs/util.ts.'
  );
}

/** Like `laterPartRule`, for an instructor's own lab. */
export function unlistedPartRule(name: string): string {
  const part = partOfImport(name)!;
  return `'${name}' needs ${part}, but the course file does not list ${part} under needs for this lab.`;
}

export function refusedPath(name: string, importer: string | undefined): string {
  const ofOwnLab = /([\w-]+)\/solution(\/[\w/-]+)/.exec(name)?.slice(1).join('');
  const meant = ofOwnLab ?? /\blab\d\w*\/[\w/-]+/i.exec(name)?.[0].toLowerCase();
  const advice =
    meant === undefined
      ? 'Put a shared helper beside the folders of the parts, as labs/util.ts.'
      : `Import other parts by name, '#labs/${meant}'.`;
  return `${show(importer)} imports '${name}', which is outside of its part. ${advice}`;
}

export function importedBy(name: string, importer: string | undefined): string {
  return importer === undefined ? '' : ` ('${name}' is imported by ${show(importer)})`;
}

export function show(file: string | undefined): string {
  return file === undefined ? 'the host' : showPath(file);
}
