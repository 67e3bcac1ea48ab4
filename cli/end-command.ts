import { outputWritten } from '#server/store-process/process-output';
import { isWriteError, reasonOf } from '#grader/file-error';

import { EXIT, type ExitCode } from './exit-codes';
import { printError } from './print';

/** Flushes the output and exits. If some output could not be written, the exit code reports that. */
export async function endCommand(code: ExitCode): Promise<never> {
  const error = await outputWritten();
  if (error === undefined) return process.exit(code);
  printError(
    `The output is incomplete: it could not be written (${isWriteError(error) ? reasonOf(error) : error.message}).`,
  );
  await outputWritten();
  return process.exit(EXIT.internalError);
}
