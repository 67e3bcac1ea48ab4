/** The user pressed Ctrl-C. */
export class Interrupted extends Error {
  override readonly name = 'Interrupted';
}

/**
 * Awaits `work`, but throws if the process is told to stop first, so that the caller can clean up.
 *
 * @param cleanUp always called; signals do not interrupt it
 * @throws Interrupted
 */
export async function unlessInterrupted<Result>(work: Promise<Result>, cleanUp?: () => Promise<void>): Promise<Result> {
  let interrupt = (): void => undefined;
  const interrupted = new Promise<never>((_, reject) => (interrupt = () => reject(new Interrupted())));
  // Use `on`, not `once`: Ctrl-C arrives twice, from the terminal and from npm.
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt);
  try {
    return await Promise.race([work, interrupted]);
  } finally {
    await cleanUp?.();
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt);
  }
}
