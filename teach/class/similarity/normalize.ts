import * as ts from 'typescript';

import { syntaxTree } from './syntax-tree';

/**
 * A function, or a top-level statement, in a normalized form. It ignores what a copy can easily change: comments,
 * formatting, names, values, types and the order of functions.
 */
export interface Piece {
  /** What the code does, one number per node of the syntax tree, from left to right. */
  readonly nodes: readonly number[];
  /** The position in the text at which each node begins, with the spaces and comments before it. */
  readonly starts: readonly number[];
  /** The position in the text at which the piece ends. */
  readonly end: number;
}

/** The files of a student, of the reference, or of the stubs: `lab1/raw-api.ts` and its text. */
export type CodeFiles = ReadonlyMap<string, string>;

/** The maximum length of a file that is compared. A longer file was not written by a student. */
const CHARACTERS_MAX = 300_000;

/** The pieces of a source file, in its order. `undefined` if it is too long or too deeply nested. */
export function normalize(text: string): readonly Piece[] | undefined {
  if (text.length > CHARACTERS_MAX) return undefined;
  try {
    return new PieceReader(syntaxTree(text)).pieces.filter(({ nodes }) => nodes.length > 0);
  } catch (error) {
    // Skip a file whose expressions are nested so deeply that the stack overflows.
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

interface OpenPiece extends Piece {
  readonly nodes: number[];
  readonly starts: number[];
}

/**
 * Prefix and postfix operators are not nodes of their own. They get numbers from this offset on, above those of all
 * syntax kinds.
 */
const OPERATORS = 1_000;

class PieceReader {
  readonly pieces: OpenPiece[] = [];

  constructor({ statements }: ts.SourceFile) {
    for (const statement of statements) {
      // Treat each member of a class as a separate piece of code, like a function. The name of the class is ignored.
      if (ts.isClassDeclaration(statement)) for (const member of statement.members) this.addPiece(member);
      else this.addPiece(statement);
    }
  }

  private addPiece(node: ts.Node): void {
    this.pieces.push({ nodes: [], starts: [], end: node.end });
    this.read(node);
  }

  private readonly read = (node: ts.Node): void => {
    if (WITHOUT_EFFECT.has(node.kind)) return;
    if (!WRAPPERS.has(node.kind)) this.add(node);
    ts.forEachChild(node, this.read);
  };

  private add(node: ts.Node): void {
    const { nodes, starts } = this.pieces.at(-1)!;
    nodes.push(kindOf(node));
    starts.push(node.pos);
  }
}

function kindOf(node: ts.Node): number {
  if (ts.isPrefixUnaryExpression(node) || ts.isPostfixUnaryExpression(node)) return OPERATORS + node.operator;
  // Treat all forms of string literals and templates alike.
  if (ts.isStringLiteralLike(node) || ts.isTemplateExpression(node)) return ts.SyntaxKind.StringLiteral;
  return node.kind;
}

const { SyntaxKind } = ts;

const ALL_KINDS: readonly ts.SyntaxKind[] = Array.from({ length: SyntaxKind.Count }, (_, kind) => kind);

/** The ignored nodes: types, imports and modifiers can be added or removed without changing what the code does. */
const WITHOUT_EFFECT: ReadonlySet<ts.SyntaxKind> = new Set([
  ...ALL_KINDS.filter((kind) => ts.isTypeNode({ kind } as ts.Node) || ts.isModifier({ kind } as ts.Node)),
  SyntaxKind.TypeParameter,
  SyntaxKind.InterfaceDeclaration,
  SyntaxKind.TypeAliasDeclaration,
  SyntaxKind.ImportDeclaration,
  SyntaxKind.ExportDeclaration,
  SyntaxKind.QuestionToken,
  SyntaxKind.ExclamationToken,
]);

/** `if (a) return b;` is the same as `if ((a)) { return b; }`, and `a!` and `a as B` are the same as `a`. */
const WRAPPERS: ReadonlySet<ts.SyntaxKind> = new Set([
  SyntaxKind.Block,
  SyntaxKind.ParenthesizedExpression,
  SyntaxKind.ExpressionStatement,
  SyntaxKind.VariableStatement,
  SyntaxKind.VariableDeclarationList,
  SyntaxKind.NonNullExpression,
  SyntaxKind.AsExpression,
  SyntaxKind.SatisfiesExpression,
]);
