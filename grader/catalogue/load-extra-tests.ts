import { join, posix } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { compileFunction } from 'node:vm';

import { PROJECT_ROOT } from '#grader/root';
import { UsageError } from '#grader/usage-error';
import type { PrintedFrame } from '#harness/trace/stack-frame';
import { loadCompiler } from '#harness/typescript/load-compiler';
import { originalLine } from '#harness/workers/loader/javascript';
import { CHANGED_MODULES } from '#releases/test-imports';

import type { GradedTest } from './graded-test';

type Exports = Readonly<Record<string, unknown>>;

/** The modules that a test may import: they exist in every edition, and in the sandbox of a class. */
const AVAILABLE = /^(?!.*\.\.)(?:node:|#(?:kit|cluster|server|sql|harness|grader\/(?:catalogue|scenarios|suites))\/)/;

const NOT_AVAILABLE =
  'it is not available wherever tests run. Import only what the graded tests in grader/suites/ import.';
const UPGRADING = 'If an earlier version had it, see docs/upgrading.md.';

/** The paths that a relative import can mean, in the order in which they are tried. */
export function pathsOfImport(importer: string, name: string): readonly string[] {
  const path = posix.join(posix.dirname(importer), name);
  return /\.[jt]s$/.test(path) ? [path.replace(/js$/, 'ts')] : [`${path}.ts`, `${path}/index.ts`];
}

/**
 * Runs the source files of extra tests as CommonJS modules. Node cannot load them: they are not on the disk, and names
 * such as `#kit/bytes` have a meaning only inside our package.
 */
export class ExtraTestLoader {
  private readonly modules = new Map<string, { exports: Exports }>();

  /**
   * @param sources the texts of the files, by path
   * @param folder where stack traces locate the files, relative to the root of TypeKV
   * @param isPacked whether a file of TypeKV is in the edition for which the tests are meant
   */
  constructor(
    private readonly sources: Readonly<Record<string, string>>,
    private readonly folder: string,
    private readonly isPacked: (file: string) => boolean = () => true,
  ) {}

  /**
   * The tests that a file exports, alone or in lists. The list `tests` comes first, and so decides the order.
   *
   * @throws UsageError if the file does not load
   */
  testsIn(path: string): readonly GradedTest[] {
    const { tests, ...others } = this.load(path);
    return [...new Set([tests, ...Object.values(others)].flat().filter(isTest))];
  }

  /** The path and the source line of a stack frame; `undefined` if it is not in one of the files. */
  placeOf({ file, line, column = 1 }: PrintedFrame): string | undefined {
    const path = [...this.modules.keys()].find((each) => this.fileName(each) === file);
    if (path === undefined) return undefined;
    return `${path}:${originalLine(compile(path, this.sources[path]!, 'commonjs'), line, column - 1) ?? line}`;
  }

  /** With this file name, a failure message omits the stack frames of the test, as it does for our own tests. */
  private fileName(path: string): string {
    return join(PROJECT_ROOT, this.folder, path);
  }

  private load(path: string): Exports {
    const known = this.modules.get(path);
    if (known !== undefined) return known.exports;
    const module = { exports: {} };
    this.modules.set(path, module);
    try {
      const filename = this.fileName(path);
      const source = this.sources[path]!;
      const run = compileFunction(compile(path, source, 'commonjs'), ['require', 'module', 'exports'], { filename });
      this.checkImports(path, source);
      (run as (...values: unknown[]) => void)((name: string) => this.require(path, name), module, module.exports);
    } catch (error) {
      if (error instanceof UsageError) throw error;
      throw new UsageError(`${path} does not load: ${reasonOf(error)}`);
    }
    return module.exports;
  }

  /** Refuses a value that a module of TypeKV does not export. In CommonJS, it would be `undefined` until it is used. */
  private checkImports(path: string, source: string): void {
    // The compiler removes the imports that are used only as types.
    for (const statement of loadCompiler().parseSync(compile(path, source, 'es6')).body) {
      if (statement.type !== 'ImportDeclaration' || !statement.source.value.startsWith('#')) continue;
      const module = statement.source.value;
      const exports = this.require(path, module);
      const missing = statement.specifiers
        .flatMap((each) => (each.type === 'ImportSpecifier' ? (each.imported ?? each.local).value : []))
        .find((name) => !(name in exports));
      if (missing !== undefined)
        throw new UsageError(
          `${path} cannot import ${missing} from '${module}': there is no such export. ${UPGRADING}`,
        );
    }
  }

  private require(importer: string, name: string): Exports {
    const refuse = (reason: string): never => {
      throw new UsageError(`${importer} cannot import '${name}': ${reason}`);
    };
    if (name.startsWith('.')) {
      const path = pathsOfImport(importer, name).find((each) => Object.hasOwn(this.sources, each));
      return this.load(path ?? refuse('there is no such file.'));
    }
    if (name.startsWith('#lab'))
      refuse("a test loads the solution with code.load in context.store. For types, write 'import type'.");
    if (!AVAILABLE.test(name)) refuse(NOT_AVAILABLE);
    const load = (current: string): Exports => {
      try {
        require.resolve(current);
      } catch {
        refuse(`there is no such module. ${UPGRADING}`);
      }
      if (current.startsWith('#') && !this.isPacked(require.resolve(current))) refuse(NOT_AVAILABLE);
      // eslint-disable-next-line @typescript-eslint/no-require-imports
      return require(current) as Exports;
    };
    return CHANGED_MODULES.get(name)?.(load, name) ?? load(name);
  }
}

function compile(path: string, source: string, type: 'commonjs' | 'es6'): string {
  return loadCompiler().transformSync(source, {
    jsc: { parser: { syntax: 'typescript' }, target: 'es2022', keepClassNames: true },
    module: { type },
    filename: path,
    sourceMaps: 'inline',
    swcrc: false,
    configFile: false,
  }).code;
}

/** The text of an error. The compiler adds colors and a section about its own internals, which are removed. */
function reasonOf(error: unknown): string {
  const text = (error as Partial<Error> | null)?.message ?? String(error);
  return stripVTControlCharacters(text).split('\n\n\nCaused by')[0]!.trimEnd();
}

function isTest(value: unknown): value is GradedTest {
  return typeof value === 'object' && value !== null && 'kind' in value && 'id' in value && 'part' in value;
}
