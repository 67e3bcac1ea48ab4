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
