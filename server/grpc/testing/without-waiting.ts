/**
 * How long to wait for the result: far longer than any local request needs, but shorter than the timeout of a unit
 * test.
 */
const PATIENCE_MS = 20_000;

/**
 * Resolves to the result of `work`, or to `'still waiting'` after 20 s. Use it to test that code does not wait for its
 * own timeout: give the code a much longer timeout, and assert the result.
 */
export function withoutWaiting<Result>(work: Promise<Result>): Promise<Result | 'still waiting'> {
  let timer: NodeJS.Timeout;
  const patience = new Promise<'still waiting'>(
    (resolve) => (timer = setTimeout(resolve, PATIENCE_MS, 'still waiting')),
  );
  return Promise.race([work, patience]).finally(() => clearTimeout(timer));
}
