import { showPath } from '#harness/workers/loader/show-path';

/**
 * A solution that cannot be loaded: a file is missing, does not compile, or throws when it is imported. The message
 * names file and line.
 */
export class SolutionError extends Error {
  override readonly name = 'SolutionError';

  /**
   * @param missing the file of a part that does not exist: `{ folder: 'lab1', name: 'raw-api.ts' }`
   * @param syntaxErrorAt the place of a syntax error: `labs/lab1/raw-api.ts:12`
   */
  constructor(
    message: string,
    readonly missing?: { readonly folder: string; readonly name: string },
    readonly syntaxErrorAt?: string,
  ) {
    super(message);
  }
}

/** @param line the line of the syntax error, if the compiler names it */
export function doesNotCompile(file: string, line: number | undefined, reason: string): SolutionError {
  const place = line === undefined ? showPath(file) : `${showPath(file)}:${line}`;
  return new SolutionError(`${showPath(file)} does not compile:\n${reason}`, undefined, place);
}

/** Thrown if a solution uses something that makes a run irreproducible, or that leaves the simulation. */
export class ForbiddenCall extends Error {
  override readonly name = 'ForbiddenCall';
}
