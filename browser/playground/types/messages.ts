import type { Files } from '../program/interface';

/** What the page asks of the worker with the TypeScript compiler. Positions are offsets in the text. */
export interface TypeRequests {
  /** The type errors of one file. */
  errors(path: string): readonly TypeError[];
  /** The completions at a position. */
  names(path: string, position: number): readonly CompletionName[];
  /** The edits that import a completed name. `position` is at the end of the name. */
  imports(path: string, position: number, name: CompletionName): readonly TextEdit[];
  /** The type and the comment of the name at a position; empty if there is none. */
  describe(path: string, position: number): string;
}

export interface TypeError {
  readonly path: string;
  readonly from: number;
  readonly to: number;
  /** The 1-based line number. */
  readonly line: number;
  readonly column: number;
  readonly message: string;
  /** Whether the text cannot be parsed. Code with any other error of the compiler may still run. */
  readonly isSyntax: boolean;
}

export interface CompletionName {
  readonly label: string;
  /** The kind of the name: `function`, `class`, `property` … */
  readonly type: string;
  /** Only for a name that is not imported yet: its module, such as `#kit/limits`. */
  readonly detail?: string;
  /** With `detail`: how the compiler identifies the export. */
  readonly data?: unknown;
}

export interface TextEdit {
  readonly from: number;
  readonly to: number;
  readonly insert: string;
}

export type ToTypes = { readonly id: number } & (TypeQuestion | CompileRequest);

/** It has its own text, because the student may have edited the file since pressing Run. */
export interface CompileRequest {
  readonly ask: 'compile';
  readonly path: string;
  readonly text: string;
}

export interface TypeQuestion {
  /** The files that have changed since the last request: `labs/lab1/raw-api.ts` → text, or none if deleted. */
  readonly changed: Partial<Files>;
  readonly ask: keyof TypeRequests;
  readonly path: string;
  readonly position: number;
  readonly name: CompletionName | undefined;
}

export interface FromTypes {
  readonly id: number;
  readonly answer?: unknown;
  /** Set instead of `answer` if the compiler threw. */
  readonly failure?: string;
}
