/** Compiles a solution for a JavaScript debugger. The code does the same as in a worker. */
import type { ImportDeclaration } from '@swc/core';

import { type SolutionCall, withStatementAtStart } from '#grader/diagnosis/contracts/solution-calls';
import { PROBE, ThrowProbe, type ThrowStop, withThrowProbe } from '#grader/worker/throw-probe';
import { loadCompiler } from '#harness/typescript/load-compiler';
import {
  type CompileOptions,
  type CompiledModule,
  type ModuleFunction,
  compileModule,
  moduleCode,
  wrapModule,
} from '#harness/workers/loader/compile';
import { dependenciesOf } from '#harness/workers/loader/findings';
import { loadTool } from '#harness/workers/loader/load-tool';

/** The debugger pauses at the start of a call, or at a throw. */
export type DebuggerStop = SolutionCall | ThrowStop;

type Require = (name: string) => Record<string, unknown>;

interface ImportedName {
  readonly local: string;
  readonly from: string;
  /** The name of the export; `undefined` for `import * as local`. */
  readonly exported: string | undefined;
}

/**
 * Returns a compiler that evaluates each file once. If a debugger sees a second script of a file, it shows that one as
 * JavaScript.
 */
export function compilerForDebugger(stop?: DebuggerStop): typeof compileModule {
  const modules = new Map<string, CompiledModule>();
  return (options) => {
    const { file, restricted } = options;
    if (!restricted) return compileModule(options);
    if (!modules.has(file)) modules.set(file, compileDebugged(options, stop?.file === file ? stop : undefined));
    return modules.get(file)!;
  };
}

/**
 * The compiler turns an imported name into a member, such as `_limits.MAX_KEY_BYTES`. But a debugger evaluates the text
 * that the student types. So a `with` statement surrounds the module, and its object has a getter for each import.
 */
function compileDebugged(options: CompileOptions, stop: DebuggerStop | undefined): CompiledModule {
  const { file, source } = options;
  const module = moduleCode(options);
  const compiled = wrapModule({
    ...module,
    code: stop === undefined ? module.code : withStop(module.code, stop),
    variables: { __calls: 0, [PROBE]: new ThrowProbe(stop && 'at' in stop ? stop : undefined) },
    enclose: (text) => `(__imports) => { with (__imports) return ${text} }`,
  });
  const withImports = compiled.run as (imports: object) => ModuleFunction;
  const names = importedNames(file, source);
  const run: ModuleFunction = (exports, require, ...others) => {
    // Stack traces show the name of this variable, as in `ModuleLoader`.
    const topLevel = withImports(importsObject(names, require as Require));
    topLevel(exports, require, ...others);
  };
  return { ...compiled, run };
}

function withStop(code: string, stop: DebuggerStop): string {
  if ('at' in stop) return withThrowProbe(code, stop.offset);
  return withStatementAtStart(code, stop.offset, `if (++__calls === ${stop.number}) debugger;`);
}

function importedNames(file: string, source: string): readonly ImportedName[] {
  const { body } = loadTool(loadCompiler).parseSync(source, { syntax: 'typescript', decorators: true });
  // The compiler drops the import of a type. If the code uses that name as a value, it must fail as it does in a grade.
  const globals = dependenciesOf(file, source).flatMap(({ kind, name }) => (kind === 'import' ? [] : [name]));
  return body
    .flatMap((node) => (node.type === 'ImportDeclaration' ? namesOfImport(node) : []))
    .filter(({ local }) => !globals.includes(local));
}

function namesOfImport({ specifiers, source }: ImportDeclaration): readonly ImportedName[] {
  return specifiers.map((specifier) => {
    const name = { local: specifier.local.value, from: source.value };
    if (specifier.type === 'ImportSpecifier') return { ...name, exported: specifier.imported?.value ?? name.local };
    return { ...name, exported: specifier.type === 'ImportDefaultSpecifier' ? 'default' : undefined };
  });
}

/** Only a debugger calls the getters. They read the export each time, because it may be a variable. */
function importsObject(names: readonly ImportedName[], require: Require): object {
  const imports = Object.create(null) as object;
  for (const { local, from, exported } of names) {
    const get = (): unknown => (exported === undefined ? require(from) : require(from)[exported]);
    Object.defineProperty(imports, local, { get, enumerable: true, configurable: true });
  }
  return imports;
}
