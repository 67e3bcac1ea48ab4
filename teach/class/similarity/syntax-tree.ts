/** Parses the code of students in the main process of `class`, which must survive every file. */
import { runInNewContext } from 'node:vm';

import * as ts from 'typescript';

const SYNTAX = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };

/** The largest solution takes about one second. For some nested expressions, the parser needs exponential time. */
const SECONDS_MAX = 30;

/** @throws RangeError if the code is nested so deeply that the stack overflows */
export function syntaxTree(text: string): ts.SourceFile {
  try {
    return ts.createSourceFile('solution.ts', text, SYNTAX);
  } catch (error) {
    resetParser();
    throw error;
  }
}

/** The compiler removes types, and translates what JavaScript lacks, such as enums. It keeps modules and new syntax. */
const COMPILER = {
  target: ts.ScriptTarget.ESNext,
  module: ts.ModuleKind.Preserve,
  moduleDetection: ts.ModuleDetectionKind.Force,
  removeComments: true,
};

/** The parts of a hand-in ask for the same versions of a file again and again. */
const SCRIPTS_MAX = 200;
const scripts = new Map<string, string>();

/** The JavaScript of a file. A file that does not compile stays as it is. */
export function withoutTypes(text: string): string {
  if (scripts.size >= SCRIPTS_MAX) scripts.clear();
  if (!scripts.has(text)) scripts.set(text, unlessTooComplex(() => compile(text)) ?? text);
  return scripts.get(text)!;
}

function compile(text: string): string | undefined {
  try {
    const { outputText, diagnostics } = ts.transpileModule(text, {
      compilerOptions: COMPILER,
      reportDiagnostics: true,
    });
    return diagnostics?.length === 0 ? outputText : undefined;
  } catch {
    // Some syntax errors violate the compiler's own assertions.
    resetParser();
    return undefined;
  }
}

/** Runs work on the code of one student. Returns `undefined` if it overflows the stack, or takes too long. */
export function unlessTooComplex<Result>(work: () => Result, secondsMax = SECONDS_MAX): Result | undefined {
  try {
    return runInNewContext('work()', { work }, { timeout: secondsMax * 1_000 }) as Result;
  } catch (error) {
    const { name, code } = error as NodeJS.ErrnoException;
    if (name !== 'RangeError' && code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    resetParser();
    return undefined;
  }
}

/** The parser clears its state only when it finishes a file. Otherwise that state would affect the next student. */
function resetParser(): void {
  ts.createSourceFile('empty.ts', '', SYNTAX);
}
