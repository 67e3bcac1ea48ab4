import { UsageError } from '#grader/usage-error';

/** A mistake in a file of tests, or in something that it imports. It concerns only the parts that have this file. */
export class MistakeInFile extends UsageError {
  /** @param path starts at the folder of the course file */
  constructor(
    message: string,
    readonly path: string,
  ) {
    super(message);
  }
}

/** Runs `work`, and turns its `UsageError` into a mistake in this file. */
export function inFile<Result>(path: string, work: () => Result): Result {
  try {
    return work();
  } catch (error) {
    throw error instanceof UsageError ? new MistakeInFile(error.message, path) : error;
  }
}
