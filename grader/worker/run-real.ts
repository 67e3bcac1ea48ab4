import { once } from 'node:events';
import { url as debuggerUrl } from 'node:inspector';
import { type AddressInfo, type Socket, connect, createServer } from 'node:net';

import type { CodeSource } from '#harness/simulation/code-source';
import { unexpectedError } from '#harness/verdict/cause';
import { type Failure, RunFailed, crash, machineProblem, stuck } from '#harness/verdict/verdict';
import { catchFailure, errorName, failureFrom } from '#harness/simulation/failure-from';
import type { RealTest } from '#grader/catalogue/graded-test';

const HEARTBEAT_MS = 1000;

/** How long the trial connection may take, in milliseconds. A firewall may drop its packets. */
const TRIAL_MS = 10_000;

/**
 * Runs a test on real sockets. The run stops when the test ends, when its time limit expires, or when the solution
 * throws or makes a forbidden call.
 */
export async function runReal(
  test: RealTest,
  code: CodeSource,
  onStart: (fail: (error: unknown) => void) => void,
  beats: Record<number, number>,
): Promise<RunFailed | undefined> {
  const problem = await loopbackProblem();
  if (problem !== undefined)
    return machineProblem(`This test needs a connection to 127.0.0.1, and this machine allows none: ${problem}.`);
  let timer: NodeJS.Timeout | undefined;
  let forbidden: (message: string) => void = () => undefined;
  // A real test has no simulation events, so a timer's heartbeat tells the watchdog that the worker is alive.
  const heartbeat = setInterval(() => beats[0]!++, HEARTBEAT_MS);
  const failed = new Promise<never>((_, fail) => {
    onStart(fail);
    forbidden = (message) => fail(crash('forbidden call', message));
    const message = `The test did not end within ${test.maxMilliseconds} ms of real time.`;
    // A process that is being debugged may pause for any time.
    if (debuggerUrl() === undefined) timer = setTimeout(() => fail(stuck(message)), test.maxMilliseconds);
  });
  return catchFailure(async () => {
    try {
      const scope = code.instance({
        forbidden: (message) => forbidden(message),
        output: () => undefined,
        wantsOutput: () => false,
      });
      await Promise.race([test.run(scope), failed]);
    } catch (error) {
      throw RunFailed.is(error) ? error : new RunFailed(failureOfRequest(error));
    } finally {
      clearTimeout(timer);
      clearInterval(heartbeat);
    }
  });
}

/** A gRPC client throws the error of a response as a `RequestError`, and that of a status with `details`. */
function failureOfRequest(error: unknown): Failure {
  const { failure } = failureFrom(error);
  const name = errorName(error);
  if (name === undefined || failure.cause !== undefined) return failure;
  const { message, details } = error as Error & { readonly details?: unknown };
  const text = name === 'RequestError' ? message : details;
  return typeof text === 'string' ? { ...failure, cause: unexpectedError(text) } : failure;
}

/** Tries a connection on loopback without any code of the solution. Returns the reason if it fails. */
async function loopbackProblem(): Promise<string | undefined> {
  const server = createServer((accepted) => accepted.on('error', () => undefined).end());
  let socket: Socket | undefined;
  try {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    socket = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
    await once(
      socket.setTimeout(TRIAL_MS, () => socket!.destroy(new Error('no answer in time'))),
      'connect',
    );
    return undefined;
  } catch (error) {
    return (error as Error).message;
  } finally {
    socket?.destroy();
    server.close();
  }
}
