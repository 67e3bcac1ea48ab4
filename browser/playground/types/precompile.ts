import ts from 'typescript';

import type { Precompiled } from '#cli/debug/precompiled';
import { transpile } from '#harness/workers/loader/transpile';

/**
 * Compiles a student's file to code that behaves like the code from the command line's compiler.
 * @param path as messages show it: `labs/lab1/raw-api.ts`
 */
export function precompile(path: string, source: string): Precompiled {
  const { outputText, diagnostics: [first] = [] } = transpile(source, { inlineSourceMap: true });
  if (first === undefined) return { code: outputText };
  const { line, character } = first.file!.getLineAndCharacterOfPosition(first.start!);
  const message = ts.flattenDiagnosticMessageText(first.messageText, '\n');
  return { error: `${path} does not compile:\n${path}:${line + 1}:${character + 1}: ${message}` };
}
