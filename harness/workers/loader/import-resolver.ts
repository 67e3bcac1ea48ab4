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
import { currentImport } from '#releases/renamed';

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
    const name = this.nameFor(currentImport(written), importer);
    const file = this.findFile(name, importer);
    const found = {
      name: file === undefined ? name : this.importName(file),
      file,
      isBySolution: this.isOfSolution(importer),
    };
    this.resolved.set(importer, (this.resolved.get(importer) ?? new Map<string, ResolvedImport>()).set(written, found));
    return found;
  }

  /** Why a file of the solution may not have this import; `undefined` if it may. */
  refusal(written: string, importer: string): string | undefined {
    const name = this.nameFor(currentImport(written), importer);
    if (this.importsLaterPart(written, importer)) return this.refusalOfPart(name);
    return name.startsWith('.') ? undefined : refusalOfImport(name);
  }

  importsLaterPart(written: string, importer: string): boolean {
    const part = partOfImport(this.nameFor(currentImport(written), importer));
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
    return (this.options.courseFolders ?? PART_FOLDERS).includes(folder);
  }

  /** The source files of the parts, without the student's tests, and the helpers that they import. */
  solutionFiles(): readonly string[] {
    const parts = [...this.options.parts.values()];
    const files = new Set([...parts.flatMap((part) => filesBelow(part)), ...this.helpers().keys()]);
    return [...files].filter(
      (file) =>
        /\.ts$/.test(file) && !/\.(?:test|spec|d)$|\/testing\//.test(this.importName(file)) && !this.isAssumed(file),
    );
  }

  /** The name of a file as an import: `#cluster/raft-node`, `#labs/lab2a/log` or `#labs/util`. */
  importName(file: string): string {
    return `#${this.importPath(file).split(sep).join('/').replace(/\.ts$/, '')}`;
  }

  private importPath(file: string): string {
    // The folder of a part may have another name than the part, as the solution of an instructor's own lab has.
    for (const [name, folder] of this.options.parts)
      if (file.startsWith(folder + sep)) return join('labs', name, relative(folder, file));
    const beside = this.nearestPart(file);
    return beside === undefined ? relative(this.options.root, file) : join('labs', relative(dirname(beside), file));
  }

  /**
   * Editors also import other parts and the kit by relative paths. Such a path stands for the name, because the part
   * may come from another folder, and a solution may be graded far from the kit.
   */
  private nameFor(written: string, importer: string | undefined): string {
    const part = this.nearestPart(importer);
    if (part === undefined) return written;
    if (!written.startsWith('.')) return standardName(written);
    const [up, folder = '', ...rest] = pathFromPart(part, resolve(dirname(importer!), written)).split('/');
    if (up !== '..') return written;
    const inPackage = rest.join('/').replace(INSTALLED_PACKAGE, '');
    if (folder === '..' && inPackage.startsWith('kit/')) return standardName(`#${inPackage}`);
    return this.isPart(folder) ? ['#labs', folder, ...rest].join('/') : written;
  }

  private findFile(name: string, importer: string | undefined): string | undefined {
    if (name.startsWith('.')) return this.resolveRelative(name, importer);
    const refusal = this.isOfSolution(importer) ? refusalOfImport(name) : undefined;
    if (refusal !== undefined) throw new ForbiddenCall(`${show(importer)}: ${refusal}`);
    const [, folder, path = ''] = /^#([^/]+)\/(.+)$/.exec(replacementFor(name, this.options.parts) ?? name) ?? [];
    if (folder === 'labs') return this.resolvePart(name, path, importer);
    const { ownFolders = OF_STORES, root } = this.options;
    if (folder !== undefined && ownFolders.includes(folder))
      return this.existing(join(root, folder, path), name, importer);
    return undefined;
  }

  /** @param path the import without its prefix: `lab1/raw-api` */
  private resolvePart(name: string, path: string, importer: string | undefined): string | undefined {
    const [part = '', ...file] = path.split('/');
    const home = this.options.parts.get(part);
    if (home !== undefined) return this.existing(join(home, ...file), name, importer);
    if (!this.isOfSolution(importer) || this.isPart(part)) return undefined;
    return this.resolveHelper(join(this.nearestPart(importer)!, '..', path), name, importer);
  }

  private resolveRelative(name: string, importer: string | undefined): string {
    const target = resolve(dirname(importer ?? ''), name);
    const home = this.nearestPart(importer);
    const isInOwnPart = home !== undefined && (target + sep).startsWith(home + sep);
    if (isInOwnPart || !this.isOfSolution(importer)) return this.existing(target, name, importer);
    return this.resolveHelper(target, name, importer);
  }

  /** Resolves an import by which a solution leaves its part, without naming another part as `#labs/lab1/…`. */
  private resolveHelper(target: string, name: string, importer: string | undefined): string {
    const part = this.nearestPart(importer)!;
    const home = dirname(part);
    const index = join(target, 'index.ts');
    if (
      !isHelperPath(pathFromPart(part, index), this.options.courseFolders) ||
      this.partOf(index) !== undefined ||
      this.isOfTypeKV(index, part)
    )
      throw new ForbiddenCall(refusedPath(name, importer));
    const file = typescriptFile(target, home);
    if (file === undefined) throw this.missing(target, name, importer);
    if (!this.helpers().has(file))
      throw new ForbiddenCall(
        `${show(importer)} imports the helper ${show(file)} indirectly. Write its path as in: import … from '../util'.`,
      );
    return file;
  }

  /**
   * The helpers, each with the folder of a part that lies beside it. Only those that `findHelpers` finds count, because
   * only they are copied and hashed with the solution.
   */
  private helpers(): ReadonlyMap<string, string> {
    return (this.foundHelpers ??= new Map(
      [...this.options.parts.values()].flatMap((part) =>
        [...findHelpers([part], this.options.courseFolders).values()]
          .filter((file) => !this.isOfTypeKV(file, part))
          .map((file) => [file, part]),
      ),
    ));
  }

  /** The solution's folder may contain TypeKV itself, with the reference solution. */
  private isOfTypeKV(file: string, part: string): boolean {
    const root = this.options.root + sep;
    return file.startsWith(root) && !dirname(part).startsWith(root);
  }

  /** Whether the file belongs to a part or is a helper. The same restrictions apply to both. */
  isOfSolution(file: string | undefined): boolean {
    return this.nearestPart(file) !== undefined;
  }

  /** Whether the file is of the reference solution, and stands in for a part of another solution. */
  isAssumed(file: string): boolean {
    const reference = join(this.options.root, 'reference') + sep;
    // The reference of an own lab can also be in its author's `solution/`, or in the `reference/` of a job.
    const ofOwnLabs = [...this.options.parts].flatMap(([name, folder]) =>
      this.isOwnLab(name) && (basename(folder) === 'solution' || basename(dirname(folder)) === 'reference')
        ? folder + sep
        : [],
    );
    const isReference = (path: string): boolean => [reference, ...ofOwnLabs].some((each) => path.startsWith(each));
    return isReference(file) && [...this.options.parts.values()].some((part) => !isReference(part + sep));
  }

  /** The folder of the part that `file` belongs to or, for a helper, of a part beside it. */
  nearestPart(file: string | undefined): string | undefined {
    return this.partOf(file) ?? this.foundHelpers?.get(file ?? '');
  }

  /** The folder of the part that `file` belongs to. */
  partOf(file: string | undefined): string | undefined {
    return [...this.options.parts.values()].find((folder) => file?.startsWith(folder + sep));
  }

  private existing(target: string, name: string, importer: string | undefined): string {
    const path = [...this.options.parts.values()].includes(target) ? join(target, 'index') : target;
    const file = typescriptFile(path, this.partOf(path));
    if (file !== undefined) return file;
    if (this.partOf(path) !== undefined) throw this.missing(path, name, importer);
    throw brokenInstallation(`${show(path)}.ts is missing${importedBy(name, importer)}.`);
  }

  private missing(path: string, name: string, importer: string | undefined): SolutionError {
    const { parts } = this.options;
    const [folder, home] = [...parts].find(([, each]) => each === this.partOf(path)) ?? [];
    const file = `${path.replace(/\.js$/, '')}.ts`;
    const missing = folder === undefined ? undefined : { folder, name: relative(home!, file).replaceAll(sep, '/') };
    return new SolutionError(describeMissing(path, importedBy(name, importer), [...parts.values()]), missing);
  }
}
