/** Far more than any exchange on this machine needs, and less than the timeout of a unit test. */
const PATIENCE_MS = 20_000;

/**
 * For a test of code that must not wait for its own timeout. Give the code a much longer timeout, and compare the
 * result. If the code waits, this comparison fails, whatever jest's timeout is.
 */
export function withoutWaiting<Result>(work: Promise<Result>): Promise<Result | 'still waiting'> {
  let timer: NodeJS.Timeout;
  const patience = new Promise<'still waiting'>(
    (resolve) => (timer = setTimeout(resolve, PATIENCE_MS, 'still waiting')),
  );
  return Promise.race([work, patience]).finally(() => clearTimeout(timer));
}
