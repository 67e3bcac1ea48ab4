/** A mistake in a document, and its place. */
export interface Problem {
  /** The document's path, relative to the project's root. */
  readonly file: string;
  /** The 1-based line number. */
  readonly line: number;
  readonly message: string;
}

/** The documents cannot be published. The message has one line per problem, with file and line. */
export class BrokenDocs extends Error {
  override readonly name = 'BrokenDocs';

  constructor(readonly problems: readonly Problem[]) {
    super(problems.map(({ file, line, message }) => `${file}:${line}: ${message}`).join('\n'));
  }
}
