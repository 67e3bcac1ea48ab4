/**
 * Finds slips of JavaScript in a solution. The compiler parses the code and infers types; the code never runs. A false
 * accusation is worse than silence, so each rule ignores the spellings that a correct program may use.
 */
import { isAbsolute, relative, resolve, sep } from 'node:path';

import ts from 'typescript';

import { BYTES_RULES } from './bytes';
import { Code } from './code';
import { COLLECTION_RULES } from './collections';
import { ERROR_RULES } from './errors';
import { PROMISE_RULES } from './promises';
import { SHARING_RULES } from './shared-arrays';
import type { Slip, SlipSearch } from './slip';
import { descendants, methodCall } from './syntax';
import { TIMESTAMP_RULES } from './timestamps';

const RULES = [
  ...PROMISE_RULES,
  ...BYTES_RULES,
  ...COLLECTION_RULES,
  ...TIMESTAMP_RULES,
  ...SHARING_RULES,
  ...ERROR_RULES,
];

/** Returns the slips in the order of files and lines, at most one per line. */
export function findSlips(search: SlipSearch): Slip[] {
  const program = createProgram(search);
  const files = program
    .getSourceFiles()
    // After a syntax error, the tree is only the parser's guess.
    .filter((file) => isInSolution(file.fileName, search.home) && program.getSyntacticDiagnostics(file).length === 0)
    .sort((left, right) => (left.fileName < right.fileName ? -1 : 1));
  const code = new Code(program, files);
  return files.flatMap((file) => slipsInFile(file, code));
}

/** Parsing takes most of the time, so the program omits the types of protobuf, which no rule needs. */
function createProgram({ project, home }: SlipSearch): ts.Program {
  const { fileNames, options } = ts.parseJsonConfigFileContent(project, ts.sys, home);
  return ts.createProgram(fileNames, options, {
    ...ts.createCompilerHost(options, true),
    fileExists: (path) => !path.includes('/node_modules/@bufbuild/') && ts.sys.fileExists(path),
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  });
}

function isInSolution(file: string, home: string): boolean {
  const path = relative(home, file);
  return !isAbsolute(path) && !path.split(sep).some((name) => name === '..' || name === 'node_modules');
}

function slipsInFile(file: ts.SourceFile, code: Code): Slip[] {
  const byLine = new Map<number, Slip>();
  for (const node of descendants(file)) {
    for (const rule of RULES) {
      const advice = rule(node, code);
      if (advice === undefined) continue;
      const line = file.getLineAndCharacterOfPosition(position(node)).line + 1;
      if (!byLine.has(line)) byLine.set(line, { file: resolve(file.fileName), line, ...advice });
    }
  }
  return [...byLine.values()].sort((left, right) => left.line - right.line);
}

/** A chain of calls may have several lines. The slip is at the name of the method. */
function position(node: ts.Node): number {
  return methodCall(node) === undefined ? node.getStart() : (node as ts.CallExpression).expression.end;
}
