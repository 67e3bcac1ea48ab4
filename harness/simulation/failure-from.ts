import { type RunFailed, crash, shorten, violation } from '#harness/verdict/verdict';
import type { TypeKVError } from '#kit/errors';

/** The names of errors with a specific meaning, and the property under which each is reported. */
const KNOWN: Readonly<Record<string, string>> = {
  NotImplemented: 'not implemented',
  ForbiddenCall: 'forbidden call',
  SolutionError: 'does not load',
};

/** How V8 refuses to change a frozen object or array. The group is the name of the field, unless it is an index. */
const FROZEN = /^Cannot (?:(?:assign to read only|add|define|delete) property '?([a-z]\w*)?|\S+ \w+ array elements)/;

/** Converts a value that the solution threw, or rejected with, into the failure of the run. It may be any value. */
export function failureFrom(error: unknown): RunFailed {
  if (!isError(error)) return crash('exception', `A value that is not an Error was thrown: ${describeThrown(error)}`);
  const { name, message, stack } = fieldsOf(error);
  const known = KNOWN[name];
  if (known !== undefined) return crash(known, message);
  if (name === 'TypeKVError') return crash('exception', uncaught(error, message, stack));
  const refused = name === 'TypeError' ? FROZEN.exec(message) : null;
  if (refused !== null) {
    const what = refused[1] === undefined ? 'an array' : `the field \`${refused[1]}\` of an object`;
    return changedInPlace(`Your code changed ${what}`, framesOf(stack));
  }
  return crash(name === 'AssertionError' ? 'assertion' : 'exception', stack);
}

/**
 * Describes an uncaught error. An error with a code is a normal part of an interface, so the mistake is that the
 * solution did not catch it.
 */
function uncaught(error: Error, message: string, stack: string): string {
  const code = attempt(() => shorten(String((error as Partial<TypeKVError>).code))) ?? '';
  return [`The error "${code}: ${message}" was thrown, and nothing caught it.`, ...framesOf(stack)].join('\n');
}

/** The failure of a solution that has changed data which it shares with other code; see `own-data.ts`. */
export function changedInPlace(what: string, frames: readonly string[] = []): RunFailed {
  const message = `${what} in place, but other code still uses it. Make a copy, and change the copy.`;
  return violation('unmodified input', [message, ...frames].join('\n'));
}

function framesOf(stack: string): string[] {
  return stack.split('\n').filter((line) => /^\s+at /.test(line));
}

/** Converts any thrown value to a text of bounded length. Never throws. */
export function describeThrown(thrown: unknown): string {
  return isError(thrown)
    ? fieldsOf(thrown).stack
    : (attempt(() => shorten(String(thrown))) ?? 'a value that cannot be printed');
}

/**
 * The name of an error; `undefined` if the value is not an error. Never throws, and does not read the stack, which is
 * slow.
 */
export function errorName(thrown: unknown): string | undefined {
  return isError(thrown) ? (fieldOf(thrown, 'name') ?? 'Error') : undefined;
}

function isError(value: unknown): value is Error {
  return attempt(() => value instanceof Error) === true;
}

function fieldsOf(error: Error): { name: string; message: string; stack: string } {
  const [name, message] = [fieldOf(error, 'name') ?? 'Error', fieldOf(error, 'message') ?? ''];
  return { name, message, stack: fieldOf(error, 'stack') ?? `${name}: ${message}` };
}

/** Reads a field of an error defensively: a solution may have replaced the field, even with a getter that throws. */
function fieldOf(error: Error, name: 'name' | 'message' | 'stack'): string | undefined {
  const value = attempt(() => error[name]);
  return typeof value === 'string' ? shorten(withoutCompiledNames(value)) : undefined;
}

/** Removes compiler artifacts from a message: compiled code calls an imported function as `(0, _rawapi.rawScan)`. */
function withoutCompiledNames(text: string): string {
  return text.replace(
    /\(0 , (?:_\w+|\w+_\d+)\.(\w+)\) is not a function/g,
    '$1 is not a function: the file from which it is imported does not export it',
  );
}

function attempt<Value>(compute: () => Value): Value | undefined {
  try {
    return compute();
  } catch {
    return undefined;
  }
}
