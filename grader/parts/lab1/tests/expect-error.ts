/** Helpers that check the error codes of writes, readers and responses to raw requests. */
import { compareValues } from '#harness/checkers/compare';
import { check, checkRefused } from '#harness/scenario/check';
import { diagnose } from '#harness/simulation/failure-from';
import type { Overlooked } from '#harness/verdict/detail';
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { type ErrorCode, TypeKVError, errorText } from '#kit/errors';

export const PROPERTY = 'named errors';

/** Checks that a write returns a rejected promise. It must not throw synchronously: the caller may await it later. */
export async function checkRejected(code: string, what: string, write: () => Promise<void>): Promise<void> {
  let isPromised = false;
  await checkRefused(code, PROPERTY, what, () => {
    const promise = write();
    isPromised = true;
    return promise;
  });
  check(
    isPromised,
    PROPERTY,
    () => `${what}: expected a promise that rejects with the code ${code}; the call itself threw the error.`,
  );
}

/** An engine that fails the first batch of a write. It ignores empty batches, because a solution may add some. */
export interface FailingEngine {
  hasFailed(): boolean;
  /** Whether the engine has stored the operations in spite of the error, for example in a second attempt. */
  hasStored(): boolean;
}

/** Checks that a write passes on the `DiskError` of the engine, if the engine has raised it. */
export async function checkDiskError(what: string, write: Promise<void>, engine: FailingEngine): Promise<void> {
  const isAcknowledged = await write.then(
    () => true,
    () => false,
  );
  if (isAcknowledged && !engine.hasFailed()) return;
  const isLost = isAcknowledged && !engine.hasStored();
  await checkRefused(
    'DiskError',
    PROPERTY,
    what,
    () => write,
    () => ({ unsafe: isLost }),
  );
}

/** Whether the `error` of a response has this code. A strict test also demands the form `Code: message`. */
export function namesCode(error: unknown, code: string, overlooked: Overlooked): boolean {
  if (typeof error !== 'string') return false;
  return overlooked.includes('fields of errors') ? codeIn(error) === code : error.startsWith(`${code}: `);
}

const CODES: Readonly<Record<ErrorCode, true>> = {
  UnknownColumnFamily: true,
  KeyTooLarge: true,
  NotStarted: true,
  Stopped: true,
  ReaderClosed: true,
  InvalidArgument: true,
  NotLeader: true,
  ConfChangeRefused: true,
  DiskError: true,
};

/** The code that a text claims: the name before its colon, unless that is the error's class, or else its first code. */
function codeIn(text: string): string | undefined {
  const leading = /^(?!(?:TypeKV)?Error:)[A-Z]\w*(?=:)/.exec(text)?.[0];
  return leading ?? text.split(/\W/).find((word) => Object.hasOwn(CODES, word));
}

export function expectError(
  response: { error: string } | undefined,
  code: string,
  what: string,
  overlooked: Overlooked = [],
): void {
  const error = response?.error;
  const message = (): string =>
    `${what}: expected a response whose error begins with "${code}: ", found ${JSON.stringify(error)}.`;
  check(namesCode(error, code, overlooked), PROPERTY, message, () => ({
    comparison: compareValues(`${code}: …`, error, 'error'),
    error,
  }));
}

/** Sends a request and expects a response with an error. A thrown exception fails the test. */
export async function expectErrorResponse(
  code: string,
  what: string,
  request: () => Promise<{ error: string }>,
  overlooked: Overlooked = [],
): Promise<void> {
  const found = await request().catch((error: unknown) => new Thrown(error));
  const message = ({ error }: Thrown): string =>
    `${what}: expected a response whose error begins with "${code}: ` +
    `", found that the request throws the error "${printError(error)}".`;
  if (found instanceof Thrown)
    return check(
      false,
      PROPERTY,
      () => message(found),
      () =>
        found.error instanceof TypeKVError
          ? { cause: { kind: 'error not returned' }, error: errorText(found.error) }
          : diagnose(found.error),
    );
  expectError(found, code, what, overlooked);
}

class Thrown {
  constructor(readonly error: unknown) {}
}

/** Formats an error together with its code, as it should appear in a response. */
function printError(error: unknown): string {
  return error instanceof TypeKVError ? errorText(error) : String(error);
}

export function put(cf: string, key: Uint8Array): WriteOperation {
  return { type: 'put', cf, key, value: bytesOf('changed') };
}
