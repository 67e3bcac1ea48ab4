import { ForbiddenCall } from '#harness/workers/loader/forbidden-call';
import type * as FreeIdentifiersFile from '#harness/workers/loader/free-identifiers';
import { forbiddenMessage, isRefusedGlobal } from '#harness/workers/loader/globals';
import { evaluate, originalLine, toJavaScript } from '#harness/workers/loader/javascript';
import { loadTool } from '#harness/workers/loader/load-tool';
import { showPath } from '#harness/workers/loader/show-path';
import { cached } from '#harness/workers/loader/source-cache';

/** A module's code as a function of the names that a module can use. Each call gives a fresh instance. */
export type ModuleFunction = (...parameters: unknown[]) => void;

export interface CompileOptions {
  readonly file: string;
  /** TypeScript. */
  readonly source: string;
  /** The names under which the module sees what its function is called with. */
  readonly parameterNames: readonly string[];
  /** Refuse global names that a solution may not use. */
  readonly restricted: boolean;
}

/**
 * Compiles a TypeScript file. The same file gives the same function again, so that its optimized code serves the
 * solution of every part.
 *
 * @throws SolutionError naming the file and the line
 * @throws ForbiddenCall for a global name that a solution may not use, with what to use instead
 */
export function compileModule(options: CompileOptions): ModuleFunction {
  const { file, source, parameterNames } = options;
  const key = `${file}\n${parameterNames.join()}\n${source}`;
  let compiled = functions.get(key);
  if (compiled === undefined) {
    compiled = newFunction(options);
    functions.set(key, compiled);
    if (functions.size > MAX_FUNCTIONS) functions.delete(functions.keys().next().value!);
  }
  return compiled;
}

function newFunction({ file, source, parameterNames, restricted }: CompileOptions): ModuleFunction {
  const code = toJavaScript(file, source);
  // On one line with the code's first line, so that line numbers stay. Strict, so that `this` is never the global
  // object.
  const wrapped = `(function (${parameterNames.join(', ')}) {'use strict';${code}\n})`;
  if (restricted) {
    const names = cached('names', file, `${parameterNames.join()}\n${source}`, () =>
      loadAnalysis().freeIdentifiers(wrapped),
    );
    refuseGlobals(file, wrapped, names);
  }
  return evaluate(file, wrapped) as ModuleFunction;
}

const functions = new Map<string, ModuleFunction>();

/**
 * A whole solution with the cluster has about 200 files. The zoo has many solutions, and the oldest functions are
 * discarded.
 */
const MAX_FUNCTIONS = 1_000;

/** Loaded when a file has changed: it takes as long as the start of a small simulation. */
function loadAnalysis(): typeof FreeIdentifiersFile {
  // eslint-disable-next-line @typescript-eslint/no-require-imports
  return loadTool(() => require('#harness/workers/loader/free-identifiers') as typeof FreeIdentifiersFile);
}

/** A name that is no global name at all is left for the run, which says that it is not defined. */
function refuseGlobals(file: string, code: string, names: readonly FreeIdentifiersFile.FreeIdentifier[]): void {
  const refused = names.find(({ name }) => isRefusedGlobal(name));
  if (refused === undefined) return;
  const line = originalLine(code, refused.line, refused.column);
  throw new ForbiddenCall(
    `${showPath(file)}${line === undefined ? '' : `:${line}`}: ${forbiddenMessage(refused.name)}`,
  );
}
