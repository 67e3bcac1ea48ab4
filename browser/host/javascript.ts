/** `harness/workers/loader/javascript.ts` for a browser. */
import { transform } from 'sucrase';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { showPath } from '#harness/workers/loader/show-path';
import { SolutionError } from '#harness/workers/loader/solution-error';

import { withRounds } from './watch-loops';

const compiledSources = new Map<string, string>();

let round: (() => void) | undefined;

/** From now on, code calls a function at the beginning of each round of each loop. */
export function callInLoops(called: () => void): void {
  round = called;
}

/** The value of an expression. Stacks name `file` for it. */
export function evaluate(file: string, expression: string): unknown {
  // An indirect call, so that the code sees only global names.
  const evaluateGlobally = eval;
  if (round !== undefined) {
    const code =
      `(function (typekvRound) { return ${withRounds(expression, 'typekvRound()')}\n})\n` + `//# sourceURL=${file}`;
    return (evaluateGlobally(code) as (called: () => void) => unknown)(round);
  }
  return evaluateGlobally(`${expression}\n//# sourceURL=${file}`) as unknown;
}

/** The compiled code. Each line of the source stays on its line. */
export function toJavaScript(file: string, source: string): string {
  let code = compiledSources.get(source);
  if (code === undefined) {
    code = compile(file, source);
    compiledSources.set(source, code);
  }
  return code;
}

function compile(file: string, source: string): string {
  try {
    const { code } = transform(source.replace(/^#!/, '//'), {
      transforms: ['typescript', 'imports'],
      // Otherwise the fields of a class that have no value would not exist.
      disableESTransforms: true,
      preserveDynamicImport: true,
    });
    return withPlainCalls(code);
  } catch (error) {
    // The compiler writes the place as `(12:5)` at the end. The page makes a link of a place that has the usual form.
    const message = (error as Error).message.replace(
      /^(.*) \((\d+:\d+)\)$/s,
      (_, what: string, at: string) => `${showPath(file)}:${at}: ${what}`,
    );
    throw new SolutionError(`${showPath(file)} does not compile:\n${message}`);
  }
}

/**
 * Imported functions are called as by other compilers, `(0, _rawapi.rawScan)(…)` instead of
 * `_rawapi.rawScan.call(void 0, …)`: if there is no such function, the browser's error names it.
 */
function withPlainCalls(code: string): string {
  return code.replace(/(\b_\w+\.\w+)\.call\(void 0, /g, '(0, $1)(       ');
}

/**
 * Stacks name the places in the code that runs. A place in it is taken for the place in the source: the lines are
 * equal.
 */
export function originalPlaces(): (place: CodePlace) => CodePlace | undefined {
  return (place) => place;
}

export function originalLine(_code: string, line: number): number | undefined {
  return line;
}

/** Not needed: the lines of the code that runs are those of the source. */
export function mapStacks(): void {}
