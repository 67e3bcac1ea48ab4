/**
 * Some checks need a program that a contributor may not have, such as Chromium. Without it, they are skipped with a
 * message. If the environment variable `CI` is set, they fail instead: there, a green run means that all checks ran.
 */

/**
 * Reports a missing program, and returns whether the checks that need it may be skipped.
 * @param program its name and its source, such as `redis-server (Debian: redis-server)`
 */
export function maySkipWithout(program: string): boolean {
  const isRequired = (process.env['CI'] ?? '') !== '';
  const result = isRequired ? 'Failed, because CI is set' : 'Skipped';
  process.stderr.write(`${result}: ${program} is not installed.\n`);
  return !isRequired;
}

/**
 * jest's `test` and `describe`, for tests that need a program. Call it where tests are declared.
 * @param program as for `maySkipWithout`
 */
export function needing(program: string, isInstalled: boolean): { test: jest.It; describe: jest.Describe } {
  if (isInstalled) return { test, describe };
  if (!maySkipWithout(program))
    test(`${program} is installed`, () => {
      throw new Error(`Install ${program}. With CI set, tests are not skipped.`);
    });
  return { test: test.skip, describe: describe.skip };
}
