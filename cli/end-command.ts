import { type OutputLost, outputWritten } from '#server/store-process/process-output';
import { isWriteError, reasonOf } from '#grader/file-error';

import { EXIT, type ExitCode } from './exit-codes';
import { printError } from './print';

/**
 * Exits when the output is complete, however slow the reader of a pipe is. If some output could not be written, the
 * command fails.
 *
 * @param outcome the command's exit code, or the loss that has stopped it
 */
export async function endCommand(outcome: ExitCode | OutputLost): Promise<never> {
  const earlier = await outputWritten();
  const [code, loss] = typeof outcome === 'number' ? [outcome, earlier] : [EXIT.pass, outcome];
  if (loss === undefined) return process.exit(code);
  // A reader such as `head` leaves on purpose, so that needs no message, and does not hide another failure.
  if (loss.isReaderGone) return process.exit(code === EXIT.pass ? EXIT.closedPipe : code);
  const { cause } = loss;
  printError(
    `The output is incomplete: it could not be written (${isWriteError(cause) ? reasonOf(cause) : cause.message}).`,
  );
  await outputWritten();
  return process.exit(EXIT.internalError);
}
