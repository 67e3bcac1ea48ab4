import { join, posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';

import { type DeclaredTest, collectTests } from '#grader/lab/declare-test';
import { guardedMembers, guardedModule } from '#grader/lab/real-time';
import { setScopeOfRun, standInFor } from '#grader/lab/solution-module';
import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import { type PrintedFrame, stackFramesIn, standardStack } from '#harness/trace/stack-frame';
import { standardName } from '#harness/workers/loader/import-rules';
import { originalLine } from '#harness/workers/loader/javascript';

import { type CoursePart, courseParts } from './course-part';
import { compileTestFile, moduleFunction, namedImports, requireModule, resolveModule } from './extra-test-host';
import type { GradedTest } from './graded-test';
import { type OwnLab, SOLUTION_FOLDER } from './own-labs';

type Exports = Readonly<Record<string, unknown>>;

/** See `ExtraTestFiles`. */
interface TestSources {
  readonly sources: Readonly<Record<string, string>>;
  readonly labs?: readonly OwnLab[];
}

const LAB_API = 'typekv/lab';

/** The other modules that a test may import, by their standard names. The rest of TypeKV is private. */
const AVAILABLE = /^(?!.*\.\.)(?:node:|#kit\/)/;

const NOT_AVAILABLE =
  'it is not available to a test. Import only typekv/lab, typekv/kit/…, parts such as #labs/lab1/…, ' +
  'modules of Node, and your own files.';
const NOT_IN_STUB =
  "its stub has no such export. Write 'export function' or 'export class', or give a constant the doc comment " +
  '/** @given */.';

/** The paths that a relative import can mean, in the order in which they are tried. */
export function pathsOfImport(importer: string, name: string): readonly string[] {
  const path = posix.join(posix.dirname(importer), name);
  return /\.[jt]s$/.test(path) ? [path.replace(/js$/, 'ts')] : [`${path}.ts`, `${path}/index.ts`];
}

/**
 * Runs the source files of extra tests as CommonJS modules. Node cannot load them: they are not on the disk, and names
 * such as `#kit/bytes` have a meaning only inside our package. The debugger's page uses this class too, so all
 * that needs Node belongs in `extra-test-host.ts`.
 */
export class ExtraTestLoader {
  private readonly modules = new Map<string, { exports: Exports; declared: readonly DeclaredTest[] }>();
  private readonly importedModules = new Set<string>();
  /** The texts of the files by path. Stubs take the place of the solutions of own labs. */
  private readonly sources: Readonly<Record<string, string>>;
  private readonly labs: readonly OwnLab[];
  private readonly parts: readonly CoursePart[];

  /**
   * @param folder where stack traces locate the files, relative to the root of TypeKV
   * @param isPacked whether a file of TypeKV is in the edition for which the tests are meant
   */
  constructor(
    { sources, labs = [] }: TestSources,
    private readonly folder: string,
    private readonly isPacked: (file: string) => boolean = () => true,
  ) {
    const stubs = labs.flatMap((lab) =>
      Object.entries(lab.stubs).map(([path, text]) => [solutionPrefix(lab) + path, text] as const),
    );
    this.sources = { ...sources, ...Object.fromEntries(stubs) };
    this.labs = labs;
    this.parts = courseParts(labs);
  }

  /**
   * The tests that a file declares with `typekv/lab`.
   *
   * @throws UsageError if the file does not load
   */
  testsIn(path: string): readonly GradedTest[] {
    this.load(path);
    return this.modules.get(path)!.declared.map(({ test }) => test);
  }

  /** The texts of the files that have been loaded, by path, and the modules of TypeKV and Node that they import. */
  loaded(): { readonly sources: Readonly<Record<string, string>>; readonly modules: readonly string[] } {
    const sources = Object.fromEntries(Array.from(this.modules.keys(), (path) => [path, this.sources[path]!]));
    return { sources, modules: [...this.importedModules] };
  }

  /** The place of the call of `test` that has declared a test: `commit/tests.ts:12`. */
  placeOfTest(test: GradedTest): string | undefined {
    const declared = [...this.modules.values()].flatMap((module) => module.declared);
    return this.placeOfError(declared.find((each) => each.test === test)?.origin);
  }

  private placeOfError(error: unknown): string | undefined {
    const frames = stackFramesIn(standardStack((error as Partial<Error> | undefined)?.stack ?? '', ''));
    return frames.map((frame) => this.placeOf(frame)).find((place) => place !== undefined);
  }

  /** The path and the source line of a stack frame; `undefined` if it is not in one of the files. */
  placeOf({ file, line, column = 1 }: PrintedFrame): string | undefined {
    const path = this.pathOf(file);
    if (path === undefined) return undefined;
    return `${path}:${originalLine(compileTestFile(path, this.sources[path]!), line, column - 1) ?? line}`;
  }

  /** See `TestOrigin.codeOf`. */
  codeOf({ file }: PrintedFrame): string | undefined {
    const path = this.pathOf(file);
    return path === undefined ? undefined : compileTestFile(path, this.sources[path]!);
  }

  private pathOf(file: string): string | undefined {
    return [...this.modules.keys()].find((path) => this.fileName(path) === file);
  }

  /** With this file name, a failure message omits the stack frames of the test, as it does for our own tests. */
  private fileName(path: string): string {
    return join(PROJECT_ROOT, this.folder, path);
  }

  private load(path: string): Exports {
    const known = this.modules.get(path);
    if (known !== undefined) return known.exports;
    const module = { exports: {}, declared: [] as readonly DeclaredTest[] };
    this.modules.set(path, module);
    try {
      const source = this.sources[path]!;
      const run = moduleFunction(compileTestFile(path, source), this.fileName(path), guardedMembers(globalThis));
      this.checkImports(path, source);
      const values = [(name: string) => this.require(path, name), module, module.exports];
      // No run is active while files load.
      setScopeOfRun(undefined);
      module.declared = collectTests(
        this.partWith(path),
        () => (run as (...values: unknown[]) => void)(...values),
        this.parts,
      );
    } catch (error) {
      if (error instanceof UsageError) throw error;
      throw new UsageError(`${this.placeOfError(error) ?? path} does not load: ${reasonOf(error)}`);
    }
    return module.exports;
  }

  /**
   * Refuses a value that a module of TypeKV or a stub does not export. In CommonJS, it would be `undefined` until it is
   * used.
   */
  private checkImports(path: string, source: string): void {
    for (const { module, names } of namedImports(path, source)) {
      const isStub = this.findStub(path, module) !== undefined;
      if (!isStub && !/^(?:#(?!labs\/)|typekv\/)/.test(module)) continue;
      const exports = this.require(path, module);
      const missing = names.find((name) => !(name in exports));
      if (missing !== undefined)
        throw new UsageError(
          `${this.placeOfImport(path, module)} cannot import ${missing} from '${module}': ` +
            (isStub ? NOT_IN_STUB : 'there is no such export.'),
        );
    }
  }

  /** The lab in whose folder a file is. A student's file is in `labs/`, and belongs to the last part of its folder. */
  private partWith(path: string): string | undefined {
    const lab = this.labs.find(({ folder }) => path.startsWith(`${folder}/`));
    return (lab ?? this.parts.findLast(({ folder }) => path.startsWith(`labs/${folder}/`)))?.name;
  }

  private placeOfImport(importer: string, name: string): string {
    const lines = this.sources[importer]!.split('\n');
    const line = lines.findIndex((text) => [`'${name}'`, `"${name}"`].some((quoted) => text.includes(quoted)));
    return line < 0 ? importer : `${importer}:${line + 1}`;
  }

  private findSource(importer: string, name: string): string | undefined {
    const find = (from: string, path: string): string | undefined =>
      pathsOfImport(from, path).find((each) => Object.hasOwn(this.sources, each));
    if (name.startsWith('.')) return find(importer, name);
    // A lab gets the constants of the labs that it needs from their stubs, too.
    const needs = this.parts.find((part) => part.name === this.partWith(importer))?.needs ?? [];
    const lab = this.labs.find((each) => name.startsWith(`#labs/${each.name}/`));
    if (lab === undefined || importer.startsWith('labs/') || needs.every((part) => part.name !== lab.name))
      return undefined;
    return find('.', name.replace(`#labs/${lab.name}/`, solutionPrefix(lab)));
  }

  /** If a test imports a file of a lab's solution: the path of its stub, and its name in a solution. */
  private findStub(importer: string, name: string): { path: string; module: string } | undefined {
    const path = this.findSource(importer, name);
    const lab = this.labs.find((each) => path?.startsWith(solutionPrefix(each)));
    if (path === undefined || lab === undefined || importer.startsWith(solutionPrefix(lab))) return undefined;
    return { path, module: `#labs/${lab.name}/${path.slice(solutionPrefix(lab).length, -'.ts'.length)}` };
  }

  private require(importer: string, written: string): Exports {
    const refuse = (reason: string): never => {
      throw new UsageError(`${this.placeOfImport(importer, written)} cannot import '${written}': ${reason}`);
    };
    const stub = this.findStub(importer, written);
    if (stub !== undefined) return standInFor(stub.module, this.load(stub.path));
    // A student's test is beside the files of the solution, which are not among the sources.
    const beside =
      written.startsWith('.') && !this.findSource(importer, written) && pathsOfImport(importer, written)[0];
    if (beside && beside.startsWith('labs/')) return this.require(importer, `#${beside}`);
    if (written.startsWith('.'))
      return this.load(this.findSource(importer, written) ?? refuse('there is no such file.'));
    if (written.startsWith('#labs/')) return standInFor(written.replace(/\.[jt]s$/, ''));
    const name = written === LAB_API ? '#grader/lab/index' : standardName(written);
    if (written !== LAB_API && !AVAILABLE.test(name)) refuse(NOT_AVAILABLE);
    const file = resolveModule(name) ?? refuse('there is no such module.');
    if (name.startsWith('#') && !this.isPacked(file)) refuse(NOT_AVAILABLE);
    this.importedModules.add(name);
    return guardedModule(name, requireModule(name) as Exports);
  }
}

/** What precedes the path of a lab's stub among the sources. */
export function solutionPrefix({ folder }: OwnLab): string {
  return `${folder}/${SOLUTION_FOLDER}/`;
}

/** The text of an error. The compiler adds colors and a section about its own internals, which are removed. */
function reasonOf(error: unknown): string {
  const text = (error as Partial<Error> | null)?.message ?? String(error);
  return stripVTControlCharacters(text).split('\n\n\nCaused by')[0]!.trimEnd();
}
