/** Compiles the files of a lab, and the solution with the edits of a mutant. */
import { resolve } from 'node:path';

import ts from 'typescript';

import type { OwnLabSource } from '#grader/catalogue/own-labs';
import { descendants } from '#grader/diagnosis/javascript-slips/syntax';
import { isBelow } from '#server/system/paths';
import { shown } from '#teach/labs/lab-folder';
import { type OtherLabs, projectOfSolution } from '#teach/labs/lab-projects';

export interface CompileError {
  /** It begins with the file and the line. */
  readonly text: string;
  /** Whether the code cannot run. Other errors only concern types, which a grade removes. */
  readonly isFatal: boolean;
}

/** The codes of the compiler's errors about a name or a keyword that JavaScript would not accept either. */
const FATAL_CODES: ReadonlySet<number> = new Set([
  // The name is not declared, or only as a type.
  ...[1361, 2304, 2552, 2580, 2581, 2582, 2583, 2584, 2591, 2592, 2593, 2662, 2663, 2693, 18004],
  // The module does not exist, or does not export the name.
  ...[2305, 2307, 2459, 2614, 2724],
  // The variable is used before its declaration, is declared twice, or is a constant that gets another value.
  ...[2448, 2451, 2588],
  // `break`, `continue`, `return` or `await` is in the wrong place.
  ...[1104, 1105, 1107, 1108, 1308],
]);

export class SolutionCompiler {
  private readonly project: ts.ParsedCommandLine;
  /** The unchanged files. Parsing the standard library again would take most of the time. */
  private readonly parsed = new Map<string, ts.SourceFile | undefined>();

  /** @param folder the solution, or the stubs */
  constructor(
    lab: OwnLabSource,
    others: OtherLabs,
    private readonly folder = lab.solution,
  ) {
    this.project = ts.parseJsonConfigFileContent(projectOfSolution(lab, folder, others), ts.sys, folder);
  }

  /** @param changed the new texts of some files, by their absolute paths */
  program(changed: ReadonlyMap<string, string> = new Map()): ts.Program {
    const { fileNames, options } = this.project;
    const host = ts.createCompilerHost(options, true);
    // Offsets must be those of `Source.text`, whose lines end with `\n`.
    host.readFile = (file) => ts.sys.readFile(file)?.replace(/\r\n?/g, '\n');
    const getSourceFile: typeof host.getSourceFile = (file, version) => {
      const text = changed.get(resolve(file));
      if (text !== undefined) return ts.createSourceFile(file, text, version, true);
      if (!this.parsed.has(file)) this.parsed.set(file, host.getSourceFile(file, version));
      return this.parsed.get(file);
    };
    return ts.createProgram(fileNames, options, { ...host, getSourceFile });
  }

  /** @param changed see `program` */
  errors(changed?: ReadonlyMap<string, string>): CompileError[] {
    const program = this.program(changed);
    const files = program.getSourceFiles().filter(({ fileName }) => isBelow(this.folder, resolve(fileName)));
    return compileErrors(program, files);
  }
}

export function compileErrors(program: ts.Program, files: readonly ts.SourceFile[]): CompileError[] {
  return files.flatMap((file) => {
    const ofSyntax = program.getSyntacticDiagnostics(file);
    const errors: readonly ts.Diagnostic[] = ofSyntax.length > 0 ? ofSyntax : program.getSemanticDiagnostics(file);
    return errors.map(({ start = 0, code, messageText }) => {
      const reason = code === NO_OVERLOAD_MATCHES ? errorOfFirstOverload(messageText) : messageText;
      // The second line names the property that is wrong or missing.
      const lines = ts.flattenDiagnosticMessageText(reason, '\n').split(/\n\s*/, 2);
      const { line } = file.getLineAndCharacterOfPosition(start);
      return {
        text: `${shown(file.fileName)}:${line + 1}: ${lines.join(' ')}`,
        isFatal: ofSyntax.length > 0 || (FATAL_CODES.has(code) && !isInType(file, start)),
      };
    });
  });
}

const NO_OVERLOAD_MATCHES = 2769;

/** The first two lines of such an error say only that there are overloads, as `check` has them. */
function errorOfFirstOverload(message: ts.Diagnostic['messageText']): ts.Diagnostic['messageText'] {
  return typeof message === 'string' ? message : (message.next?.[0]?.next?.[0] ?? message);
}

function isInType(file: ts.SourceFile, offset: number): boolean {
  return descendants(file).some(
    (node) =>
      node.pos <= offset && offset < node.end && (ts.isPartOfTypeNode(node) || ts.isTypeOnlyImportDeclaration(node)),
  );
}
