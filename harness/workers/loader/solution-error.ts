/**
 * A solution that cannot be loaded: a file is missing, does not compile, or throws when it is imported. The message
 * names file and line.
 */
export class SolutionError extends Error {
  override readonly name = 'SolutionError';

  /** @param missing the file of a part that does not exist: `{ folder: 'lab1', name: 'raw-api.ts' }` */
  constructor(
    message: string,
    readonly missing?: { readonly folder: string; readonly name: string },
  ) {
    super(message);
  }
}

/** Thrown if a solution uses something that makes a run irreproducible, or that leaves the simulation. */
export class ForbiddenCall extends Error {
  override readonly name = 'ForbiddenCall';
}
