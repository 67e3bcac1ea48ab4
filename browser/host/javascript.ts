/** The browser's replacement for `harness/workers/loader/javascript.ts`. */
import { transform } from 'sucrase';

import { type Precompiled, precompiledPath } from '#cli/debug/precompiled';
import type { CodePlace } from '#harness/workers/loader/code-place';
import { showPath } from '#harness/workers/loader/show-path';
import { SolutionError } from '#harness/workers/loader/solution-error';

import { STEP, type Step, placeWithoutSteps, withSteps } from './count-work';
import { readFileSync, statSync } from './file-system';
import { SOURCE_START, onSourceLines } from './source-layout';

const compiledSources = new Map<string, string>();

let step: Step | undefined;
/** The expression that was last evaluated with steps, by its file. */
const instrumented = new Map<string, string>();

/** Instruments all code that is compiled from now on to call `called` in each call and each loop iteration. */
export function countSteps(called: Step): void {
  step = called;
}

/** Evaluates an expression. Stack traces attribute it to `file`. */
export function evaluate(file: string, expression: string): unknown {
  // An indirect call, so that the code sees only global names.
  // eslint-disable-next-line no-eval -- running the student's code is this function's job
  const evaluateGlobally = eval;
  if (step !== undefined) {
    instrumented.set(file, expression);
    const code = `(function (${STEP}) { return ${withSteps(expression)}\n})\n//# sourceURL=${file}`;
    return (evaluateGlobally(code) as (called: Step) => unknown)(step);
  }
  return evaluateGlobally(`${expression}\n//# sourceURL=${file}`) as unknown;
}

/** Maps a place in a stack trace of this thread to its place before `countSteps` has changed the file's code. */
export function placeBeforeSteps(file: string, place: CodePlace): CodePlace {
  const code = instrumented.get(file);
  return code === undefined ? place : placeWithoutSteps(code, place);
}

/** The compiled code. Each line of the source stays on its line. */
export function toJavaScript(file: string, source: string): string {
  const precompiled = readPrecompiled(file);
  if (precompiled === null) return compileOnce(file, source, compileOurs);
  if ('error' in precompiled) throw new SolutionError(precompiled.error);
  return compileOnce(file, precompiled.code, onSourceLines);
}

export function readPrecompiled(file: string): Precompiled {
  const path = precompiledPath(file);
  return statSync(path).isFile() ? (JSON.parse(readFileSync(path, 'utf8')) as Precompiled) : null;
}

function compileOnce(file: string, text: string, compile: (text: string) => string): string {
  try {
    if (!compiledSources.has(text)) compiledSources.set(text, compile(text));
    return compiledSources.get(text)!;
  } catch (error) {
    // The parser appends the position as `(12:5)`. Rewrite it into the usual form, which the page turns into a link.
    const message = (error as Error).message.replace(
      /^(.*) \((\d+:\d+)\)$/s,
      (_, what: string, at: string) => `${showPath(file)}:${at}: ${what}`,
    );
    throw new SolutionError(`${showPath(file)} does not compile:\n${message}`);
  }
}

/** Compiles given code, a stub or the reference. sucrase is small and fast, but knows only a part of TypeScript. */
function compileOurs(source: string): string {
  // Without `disableESTransforms`, class fields that have no initializer would be dropped.
  return withPlainCalls(transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code);
}

/**
 * Rewrites calls of imported functions from `_rawapi.rawScan.call(void 0, …)` to `(0, _rawapi.rawScan)(…)`, as other
 * compilers emit them. If the function is missing, the browser's error then names it.
 */
function withPlainCalls(code: string): string {
  return code.replace(/(\b_\w+\.\w+)\.call\(void 0, /g, '(0, $1)(       ');
}

/**
 * Maps a position in the compiled code to the source. No source map is needed, because compilation preserves line
 * numbers. The compiler's helpers have no place in the source.
 */
export function originalPlaces(code: string): (place: CodePlace) => CodePlace | undefined {
  const start = code.indexOf(SOURCE_START);
  return (place) => (place.line === 1 && place.column < start ? undefined : place);
}

export function originalLine(code: string, line: number, column: number): number | undefined {
  return originalPlaces(code)({ line, column })?.line;
}

/** Does nothing in a browser: the compiled code has the same line numbers as the source. */
export function mapStacks(): void {}
