import { Findings } from './findings';
import { PauseCheck } from './pause-check';

/** A check whose waits end when the test calls `next`. */
function setUp() {
  const findings = new Findings(() => undefined);
  let wake = (): void => undefined;
  const check = new PauseCheck(
    findings,
    () => undefined,
    () => new Promise((resolve) => (wake = resolve)),
  );
  const next = (): Promise<void> => {
    wake();
    return new Promise((resolve) => setImmediate(resolve));
  };
  const request = (result: Promise<string | undefined>) =>
    check.observe(
      () => result,
      (failure) => failure,
    );
  return { findings, check, next, request };
}

test('a request may fail if it began before the failover ended, or after the pause', async () => {
  const { findings, check, next, request } = setUp();
  const paused = check.during(2, 6_000);
  await request(Promise.resolve('put: unknown'));
  await next();
  await request(Promise.resolve(undefined));
  await next();
  await paused;
  await request(Promise.resolve('put: unknown'));
  expect([findings.messages, check.requests]).toEqual([[], 1]);
});

test('the pause lasts until the later requests have ended, and their failures are found', async () => {
  const { findings, check, next, request } = setUp();
  let isOver = false;
  const paused = check.during(2, 6_000).then(() => (isOver = true));
  await next();
  let fail = (_: Error): void => undefined;
  request(new Promise((_, reject) => (fail = reject))).catch(() => undefined);
  await request(Promise.resolve('get: refused'));
  await next();
  expect(isOver).toBe(false);
  fail(new Error('no timestamp'));
  await paused;
  expect(findings.messages).toEqual([expect.stringMatching(/^2 of 2 .* store 2 .*: no timestamp .*; get: refused/)]);
});
