import { outputWritten } from '#server/store-process/process-output';
import { isWriteError, reasonOf } from '#grader/file-error';

import { EXIT, type ExitCode } from './exit-codes';
import { printError } from './print';

/**
 * Exits when the output is complete, however slow the reader of a pipe is. If some output could not be written, the
 * exit code reports that. A reader may stop early, as `head` does: the command still does its work.
 */
export async function endCommand(code: ExitCode): Promise<never> {
  const error = await outputWritten();
  if (error === undefined) return process.exit(code);
  printError(
    `The output is incomplete: it could not be written (${isWriteError(error) ? reasonOf(error) : error.message}).`,
  );
  await outputWritten();
  return process.exit(EXIT.internalError);
}
