import { basename, dirname, join, relative, resolve, sep } from 'node:path';

import { PART_FOLDERS } from '#kit/parts';
import { findHelpers, isHelperPath, pathFromPart } from '#harness/workers/loader/helper-files';
import {
  importedBy,
  laterPartRule,
  partOfImport,
  refusalOfImport,
  refusedPath,
  replacementFor,
  show,
  standardName,
  unlistedPartRule,
} from '#harness/workers/loader/import-rules';
import { filesBelow } from '#harness/workers/loader/similar-names';
import { ForbiddenCall, SolutionError } from '#harness/workers/loader/solution-error';
import { describeMissing, typescriptFile } from '#harness/workers/loader/solution-files';
import { brokenInstallation } from '#harness/verdict/verdict';

export interface ResolverOptions {
  /** The folder that contains `kit/`, `cluster/` and `sql/`. */
  readonly root: string;
  /** The folder of each part: `lab1` → `…/labs/lab1`. */
  readonly parts: ReadonlyMap<string, string>;
  /** The names of the folders of all parts of the course, also of those that are not loaded. Default: TypeKV's. */
  readonly courseFolders?: readonly string[];
  /** The folders of given code that are instantiated separately for each store. Default: `cluster` and `sql`. */
  readonly ownFolders?: readonly string[];
}

export interface ResolvedImport {
  /** The one name of the module, however the import spells it: `#labs/lab2a/log`. */
  readonly name: string;
  /** `undefined` for a module that the host loads, and for a part without a folder. */
  readonly file: string | undefined;
  /** Whether the importer is a file of the solution. */
  readonly isBySolution: boolean;
}

/**
 * The folders of the TypeKV code that calls the student's lab code. This code can have state, so each store gets its
 * own module instances.
 */
const OF_STORES = ['cluster', 'sql'];

/** The path from a student's project to TypeKV's sources, or to their compiled copy. */
const INSTALLED_PACKAGE = /^node_modules\/typekv\/(?:dist\/)?/;

/** The import names of tests, of type declarations, and of the files that only tests use. */
const TEST_OR_DECLARATION = /\.(?:test|spec|d)$|\/testing\//;

/** Finds the module that an import means, and refuses the imports that a solution may not have. */
export class ImportResolver {
  /** Keyed by importer, then by name. An exploration looks up millions of imports. */
  private readonly resolved = new Map<string | undefined, Map<string, ResolvedImport>>();
  private foundHelpers: ReadonlyMap<string, string> | undefined;

  constructor(private readonly options: ResolverOptions) {}

  /**
   * @param importer the importing file; `undefined` for the host
   * @throws ForbiddenCall, or SolutionError for a missing file of the solution
   */
  resolve(written: string, importer: string | undefined): ResolvedImport {
    const known = this.resolved.get(importer)?.get(written);
    if (known !== undefined) return known;
    const name = this.nameFor(written, importer);
    const file = this.findFile(name, importer);
    const found = {
      name: file === undefined ? name : this.importName(file),
      file,
      isBySolution: this.isOfSolution(importer),
    };
    const imports = this.resolved.get(importer) ?? new Map<string, ResolvedImport>();
    imports.set(written, found);
    this.resolved.set(importer, imports);
    return found;
  }

  /** Why a file of the solution may not have this import; `undefined` if it may. See `forbiddenMessage`. */
  refusal(written: string, importer: string, folder?: string): string | undefined {
    const name = this.nameFor(written, importer);
    if (this.importsLaterPart(written, importer)) return this.refusalOfPart(name);
    return isRelative(name) ? undefined : refusalOfImport(name, folder);
  }

  importsLaterPart(written: string, importer: string): boolean {
    const part = partOfImport(this.nameFor(written, importer));
    return part !== undefined && this.isPart(part) && !this.options.parts.has(part);
  }

  /** Why a solution may not import a module that runs the code of a part which is not loaded. */
  refusalOfPart(name: string): string {
    const hasOwnLab = [...this.options.parts.keys()].some((folder) => this.isOwnLab(folder));
    return hasOwnLab ? unlistedPartRule(name) : laterPartRule(name);
  }

  private isOwnLab(folder: string): boolean {
    return this.isPart(folder) && !PART_FOLDERS.includes(folder);
  }

  private isPart(folder: string): boolean {
    const { courseFolders = PART_FOLDERS } = this.options;
    return courseFolders.includes(folder);
  }

  /** The paths of the folders of the loaded parts. */
  private partFolders(): string[] {
    return [...this.options.parts.values()];
  }

  /** The source files of the parts, without the student's tests, and the helpers that they import. */
  solutionFiles(): readonly string[] {
    const files = new Set(this.partFolders().flatMap((folder) => filesBelow(folder)));
    for (const helper of this.helpers().keys()) files.add(helper);
    return [...files].filter((file) => this.isSource(file) && !this.isAssumed(file));
  }

  private isSource(file: string): boolean {
    return file.endsWith('.ts') && !TEST_OR_DECLARATION.test(this.importName(file));
  }

  /** The name of a file as an import: `#cluster/raft-node`, `#labs/lab2a/log` or `#labs/util`. */
  importName(file: string): string {
    const path = this.importPath(file).replaceAll(sep, '/');
    return `#${path.replace(/\.ts$/, '')}`;
  }

  private importPath(file: string): string {
    // The folder of a part may have another name than the part, as the solution of an instructor's own lab has.
    const part = this.findPart(file);
    if (part !== undefined) return join('labs', part.name, relative(part.folder, file));
    const besideHelper = this.nearestPart(file);
    if (besideHelper !== undefined) return join('labs', relative(dirname(besideHelper), file));
    return relative(this.options.root, file);
  }

  /** The standard spelling of an import. A path to a file of the same part, or to a helper, stays a path. */
  private nameFor(name: string, importer: string | undefined): string {
    const part = this.nearestPart(importer);
    if (importer === undefined || part === undefined) return name;
    if (!isRelative(name)) return standardName(name);
    const target = resolve(dirname(importer), name);
    return this.nameForPath(pathFromPart(part, target)) ?? name;
  }

  /**
   * Editors also import other parts and the kit by relative paths. Such a path stands for the name, because the part
   * may come from another folder, and a solution may be graded far from the kit.
   *
   * @param path starts at the folder of a part: `../lab1/raw-api` or `../../kit/bytes`
   * @returns `undefined` if the path leads neither to another part nor to the kit
   */
  private nameForPath(path: string): string | undefined {
    const [first, second = '', ...rest] = path.split('/');
    const leavesPart = first === '..';
    if (!leavesPart) return undefined;
    const leavesSolution = second === '..';
    const inPackage = rest.join('/').replace(INSTALLED_PACKAGE, '');
    if (leavesSolution && inPackage.startsWith('kit/')) return standardName(`#${inPackage}`);
    if (this.isPart(second)) return ['#labs', second, ...rest].join('/');
    return undefined;
  }

  /** @returns `undefined` for a module that the host loads, and for a part without a folder */
  private findFile(name: string, importer: string | undefined): string | undefined {
    if (isRelative(name)) return this.resolveRelative(name, importer);
    if (this.isOfSolution(importer)) {
      const refusal = refusalOfImport(name);
      if (refusal !== undefined) throw new ForbiddenCall(`${show(importer)}: ${refusal}`);
    }
    const { root, parts, ownFolders = OF_STORES } = this.options;
    const target = splitName(replacementFor(name, parts) ?? name);
    if (target === undefined) return undefined;
    if (target.folder === 'labs') return this.resolvePart(name, target.path, importer);
    if (ownFolders.includes(target.folder))
      return this.existing(join(root, target.folder, target.path), name, importer);
    return undefined;
  }

  /** @param path the import without its prefix: `lab1/raw-api`, or `util` for a helper */
  private resolvePart(name: string, path: string, importer: string | undefined): string | undefined {
    const [part = '', ...pathInPart] = path.split('/');
    const folder = this.options.parts.get(part);
    if (folder !== undefined) return this.existing(join(folder, ...pathInPart), name, importer);
    // The name is that of a part which is not loaded, or of a helper. Only a solution has helpers.
    const importingPart = this.nearestPart(importer);
    if (importingPart === undefined || this.isPart(part)) return undefined;
    return this.resolveHelper(join(importingPart, '..', path), name, importer);
  }

  private resolveRelative(name: string, importer: string | undefined): string {
    const target = resolve(dirname(importer ?? ''), name);
    const part = this.nearestPart(importer);
    const leavesPart = part !== undefined && target !== part && !isInside(target, part);
    return leavesPart ? this.resolveHelper(target, name, importer) : this.existing(target, name, importer);
  }

  /** Resolves an import by which a solution leaves its part, without naming another part as `#labs/lab1/…`. */
  private resolveHelper(target: string, name: string, importer: string | undefined): string {
    const part = this.nearestPart(importer)!;
    if (!this.mayBeHelper(target, part)) throw new ForbiddenCall(refusedPath(name, importer));
    const file = typescriptFile(target, dirname(part));
    if (file === undefined) throw this.missing(target, name, importer);
    if (!this.helpers().has(file))
      throw new ForbiddenCall(
        `${show(importer)} imports the helper ${show(file)} indirectly. Write its path as in: import … from '../util'.`,
      );
    return file;
  }

  /** Whether `target` lies beside the folder of `part`, and belongs neither to another part nor to TypeKV. */
  private mayBeHelper(target: string, part: string): boolean {
    // The target may be a folder, such as that of a part. A file inside it is what the checks below recognize.
    const file = join(target, 'index.ts');
    if (!isHelperPath(pathFromPart(part, file), this.options.courseFolders)) return false;
    return this.partOf(file) === undefined && !this.isOfTypeKV(file, part);
  }

  /**
   * The helpers, each with the folder of a part that lies beside it. Only those that `findHelpers` finds count, because
   * only they are copied and hashed with the solution.
   */
  private helpers(): ReadonlyMap<string, string> {
    if (this.foundHelpers !== undefined) return this.foundHelpers;
    const helpers = new Map<string, string>();
    for (const part of this.partFolders()) {
      const files = findHelpers([part], this.options.courseFolders).values();
      for (const file of files) if (!this.isOfTypeKV(file, part)) helpers.set(file, part);
    }
    this.foundHelpers = helpers;
    return helpers;
  }

  /** The solution's folder may contain TypeKV itself, with the reference solution. */
  private isOfTypeKV(file: string, part: string): boolean {
    const { root } = this.options;
    return isInside(file, root) && !isInside(dirname(part), root);
  }

  /** Whether the file belongs to a part or is a helper. The same restrictions apply to both. */
  isOfSolution(file: string | undefined): boolean {
    return this.nearestPart(file) !== undefined;
  }

  /** Whether the file is of the reference solution, and stands in for a part of another solution. */
  isAssumed(file: string): boolean {
    if (!this.isOfReference(file)) return false;
    // If all parts are of the reference, then the reference is itself the solution.
    return this.partFolders().some((folder) => !this.isOfReference(folder + sep));
  }

  private isOfReference(path: string): boolean {
    if (isInside(path, join(this.options.root, 'reference'))) return true;
    // The reference of an own lab can also be in its author's `solution/`, or in the `reference/` of a job.
    for (const [name, folder] of this.options.parts) {
      if (!this.isOwnLab(name) || !isInside(path, folder)) continue;
      if (basename(folder) === 'solution' || basename(dirname(folder)) === 'reference') return true;
    }
    return false;
  }

  /** The folder of the part that `file` belongs to or, for a helper, of a part beside it. */
  nearestPart(file: string | undefined): string | undefined {
    if (file === undefined) return undefined;
    return this.partOf(file) ?? this.foundHelpers?.get(file);
  }

  /** The folder of the part that `file` belongs to. */
  partOf(file: string): string | undefined {
    return this.findPart(file)?.folder;
  }

  private findPart(file: string): { readonly name: string; readonly folder: string } | undefined {
    for (const [name, folder] of this.options.parts) if (isInside(file, folder)) return { name, folder };
    return undefined;
  }

  /** The file of a part, or of given code, that `target` means. It throws if there is none. */
  private existing(target: string, name: string, importer: string | undefined): string {
    const path = this.partFolders().includes(target) ? join(target, 'index') : target;
    const part = this.partOf(path);
    const file = typescriptFile(path, part);
    if (file !== undefined) return file;
    if (part !== undefined) throw this.missing(path, name, importer);
    throw brokenInstallation(`${show(path)}.ts is missing${importedBy(name, importer)}.`);
  }

  /** The error for a file of a part, or a helper, that does not exist. */
  private missing(path: string, name: string, importer: string | undefined): SolutionError {
    const message = describeMissing(path, importedBy(name, importer), this.partFolders());
    const part = this.findPart(path);
    if (part === undefined) return new SolutionError(message);
    const file = `${path.replace(/\.js$/, '')}.ts`;
    const pathInPart = relative(part.folder, file).replaceAll(sep, '/');
    return new SolutionError(message, { folder: part.name, name: pathInPart });
  }
}

function isRelative(name: string): boolean {
  return name.startsWith('.');
}

function isInside(path: string, folder: string): boolean {
  return path.startsWith(folder + sep);
}

/** Splits `#cluster/store/peer` into `cluster` and `store/peer`; `undefined` for a name such as `node:assert`. */
function splitName(name: string): { readonly folder: string; readonly path: string } | undefined {
  const match = /^#([^/]+)\/(.+)$/.exec(name);
  if (match === null) return undefined;
  return { folder: match[1]!, path: match[2]! };
}
