/** The browser's replacement for `harness/workers/loader/javascript.ts`. */
import { transform } from 'sucrase';

import type { CodePlace } from '#harness/workers/loader/code-place';
import { showPath } from '#harness/workers/loader/show-path';
import { SolutionError } from '#harness/workers/loader/solution-error';

import { withRounds } from './watch-loops';

const compiledSources = new Map<string, string>();

let round: (() => void) | undefined;

/** Instruments all code that is compiled from now on to call `called` at the start of each loop iteration. */
export function callInLoops(called: () => void): void {
  round = called;
}

/** Evaluates an expression. Stack traces attribute it to `file`. */
export function evaluate(file: string, expression: string): unknown {
  // An indirect call, so that the code sees only global names.
  const evaluateGlobally = eval;
  if (round !== undefined) {
    const counted = withRounds(expression, 'typekvRound()');
    const code = `(function (typekvRound) { return ${counted}\n})\n//# sourceURL=${file}`;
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
      // Without this option, class fields that have no initializer would be dropped.
      disableESTransforms: true,
      preserveDynamicImport: true,
    });
    return withPlainCalls(code);
  } catch (error) {
    // The compiler appends the position as `(12:5)`. Rewrite it into the usual form, which the page turns into a link.
    const message = (error as Error).message.replace(
      /^(.*) \((\d+:\d+)\)$/s,
      (_, what: string, at: string) => `${showPath(file)}:${at}: ${what}`,
    );
    throw new SolutionError(`${showPath(file)} does not compile:\n${message}`);
  }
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
 * numbers.
 */
export function originalPlaces(): (place: CodePlace) => CodePlace | undefined {
  return (place) => place;
}

export function originalLine(_code: string, line: number): number | undefined {
  return line;
}

/** Does nothing in a browser: the compiled code has the same line numbers as the source. */
export function mapStacks(): void {}
