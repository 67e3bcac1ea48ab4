import { withCauses } from '#harness/simulation/error-causes';
import { attempt } from '#harness/trace/attempt';
import { type PrintedFrame, stackFramesIn, standardStack } from '#harness/trace/stack-frame';
import type { Cause, Diagnosis } from '#harness/verdict/cause';
import { RunFailed, crash, shorten } from '#harness/verdict/verdict';
import { type NotImplemented, type TypeKVError, onStubCalled } from '#kit/errors';

/** The names of errors with a specific meaning, and the property under which each is reported. */
const KNOWN: Readonly<Record<string, string>> = {
  NotImplemented: 'not implemented',
  ForbiddenCall: 'forbidden call',
  SolutionError: 'does not load',
};

/** How V8 refuses to change a frozen object or array. The group is the name of the field, unless it is an index. */
const FROZEN = /^Cannot (?:(?:assign to read only|add|define|delete) property '?([a-z]\w*)?|\S+ \w+ array elements)/;

/** How Firefox refuses the same. */
const FROZEN_IN_FIREFOX = [
  /^(?:property )?(?:"([a-z]\w*)"|\S+) is (?:read-only|non-configurable)/,
  /^can't define (?:array index property|property (?:"([a-z]\w*)"|\S+): \w+ is not extensible)/,
];

/** How V8 refuses to hide a method of a frozen built-in. The groups are the names of the method and of the class. */
const BUILT_IN = /^Cannot assign to read only property '(?!\d|length')(.+)' of object '\[object (?!Object)([\w ]+)\]'/;

/** How V8 refuses to call an import that does not exist. Compiled code calls it as `(0, _rawapi.rawScan)`. */
const NOT_EXPORTED = /\(0 , (?:_\w+|\w+_\d+)\.(\w+)\) is not a function/g;

/** The length of the name is limited, because matching a huge word would overflow the stack. */
const NOT_A_FUNCTION = /\b(\w{1,200}) is not a function/;
const NOT_A_CLASS = /\b(\w{1,200}) is not a constructor/;

/** The errors that JavaScript throws by itself. */
const PROGRAMMING_ERRORS = ['TypeError', 'ReferenceError', 'RangeError', 'SyntaxError'];

/**
 * Runs `run`, and returns the `RunFailed` that it throws. If a failing run has called a stub, the stub is reported
 * instead, because its error may not have reached the test.
 */
export async function catchFailure(run: () => Promise<void>): Promise<RunFailed | undefined> {
  let stub: NotImplemented | undefined;
  const stopHearing = onStubCalled((called) => (stub ??= called));
  try {
    await run();
    return undefined;
  } catch (error) {
    if (!RunFailed.is(error)) throw error;
    return stub === undefined ? error : failureFrom(stub);
  } finally {
    stopHearing();
  }
}

/** Converts a value that the solution threw, or rejected with, into the failure of the run. It may be any value. */
export function failureFrom(error: unknown): RunFailed {
  if (!isError(error)) {
    const advice = 'Only an Error knows its line, so write `throw new Error(…)`.';
    return crash('exception', `A value that is not an Error was thrown: ${describeThrown(error)}\n${advice}`);
  }
  const { name, message, stack } = fieldsOf(error);
  const cause = causeOf(error);
  const crashWith = (kind: string, text: string): RunFailed =>
    crash(kind, text, { cause, error: headingOf(error), stack: stackFramesIn(text) });
  const known = KNOWN[name];
  if (known !== undefined) return crashWith(known, message);
  if (cause?.kind === 'uncaught error') {
    // An error with a code is a normal part of an interface, so the mistake is that the solution did not catch it.
    const uncaught = `The error "${cause.error}" was thrown, and nothing caught it.`;
    return crashWith('exception', [uncaught, ...framesOf(stack)].join('\n'));
  }
  const [, method, builtIn] = BUILT_IN.exec(message) ?? [];
  if (name === 'TypeError' && builtIn !== undefined) {
    const reason = `Your code assigns to \`${method!}\`, but the simulation freezes the methods of every ${builtIn}.`;
    const advice = 'Use another name, or declare the method in a subclass.';
    return crashWith('forbidden call', [`${reason} ${advice}`, ...framesOf(stack)].join('\n'));
  }
  const refused = [FROZEN, ...FROZEN_IN_FIREFOX].map((words) => words.exec(message)).find((found) => found !== null);
  if (name === 'TypeError' && refused !== undefined) {
    const what = refused[1] === undefined ? 'an array' : `the field \`${refused[1]}\` of an object`;
    return changedInPlace(`Your code changed ${what}`, framesOf(stack));
  }
  return crashWith(name === 'AssertionError' ? 'assertion' : 'exception', stack);
}

/** What a thrown value shows about the mistake. Never throws. */
export function diagnose(thrown: unknown): Diagnosis {
  return { cause: causeOf(thrown), error: isError(thrown) ? headingOf(thrown) : undefined, stack: stackOf(thrown) };
}

/** The name of an error, and the first line of its message. */
function headingOf(error: Error): string {
  return `${errorName(error)!}: ${(fieldOf(error, 'message') ?? '').split('\n', 1)[0]!}`;
}

function causeOf(thrown: unknown): Cause | undefined {
  if (!isError(thrown)) return undefined;
  const [name, message] = [errorName(thrown)!, fieldOf(thrown, 'message') ?? ''];
  if (name === 'NotImplemented') {
    const what = attempt(() => shorten(String((thrown as NotImplemented).what))) ?? '';
    const [, folder, stub] = /^([\w-]+): ([\w.]+)/.exec(what) ?? [];
    return stub === undefined ? { kind: 'stub' } : { kind: 'stub', name: stub, folder: folder! };
  }
  if (name === 'SolutionError')
    return attempt(() => {
      const { missing, syntaxErrorAt } = thrown as Error & {
        readonly missing?: Pick<Cause, 'folder' | 'name'>;
        readonly syntaxErrorAt?: string;
      };
      if (syntaxErrorAt !== undefined) return { kind: 'syntax error', name: shorten(`${syntaxErrorAt}`) };
      return (
        missing && { kind: 'missing file', folder: shorten(`${missing.folder}`), name: shorten(`${missing.name}`) }
      );
    });
  if (name === 'TypeKVError') {
    const code = attempt(() => shorten(String((thrown as Partial<TypeKVError>).code))) ?? '';
    return { kind: 'uncaught error', name: code, error: `${code}: ${message}` };
  }
  if (!PROGRAMMING_ERRORS.includes(name)) return undefined;
  const error = headingOf(thrown);
  const [, imported] = attempt(() => [...shorten(thrown.message).matchAll(NOT_EXPORTED)][0]) ?? [];
  if (imported !== undefined) return { kind: 'missing export', name: imported, error };
  const [, called] = NOT_A_FUNCTION.exec(message) ?? [];
  if (called !== undefined) return { kind: 'missing function', name: called, error };
  const [, created] = NOT_A_CLASS.exec(message) ?? [];
  return { kind: 'programming error', ...(created !== undefined && { name: created }), error };
}

/** The failure of a solution that has changed data which it shares with other code; see `own-data.ts`. */
export function changedInPlace(what: string, frames: readonly string[] = []): RunFailed {
  const advice = `${what} in place, but other code still uses it. Make a copy, and change the copy.`;
  const message = [advice, ...frames].join('\n');
  return new RunFailed({ verdict: 'violation', property: 'unmodified input', message, stack: stackFramesIn(message) });
}

/** The frames of an error's stack, innermost first. Never throws. */
export function stackOf(thrown: unknown): PrintedFrame[] {
  return stackFramesIn(describeThrown(thrown));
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
  const heading = `${name}: ${message}`;
  const stack = fieldOf(error, 'stack', (text) => standardStack(text, heading)) ?? heading;
  const innermost = withCauses(error).slice(1).findLast(isError);
  if (innermost === undefined) return { name, message, stack };
  return { name, message, stack: stack.replace(/.*/, (line) => `${line} (caused by ${headingOf(innermost)})`) };
}

/** Reads a field of an error defensively: a solution may have replaced the field, even with a getter that throws. */
function fieldOf(
  error: Error,
  name: 'name' | 'message' | 'stack',
  convert = (text: string): string => text,
): string | undefined {
  const value = attempt(() => error[name]);
  return typeof value === 'string' ? shorten(withoutCompiledNames(convert(value))) : undefined;
}

/** Removes compiler artifacts from a message. */
function withoutCompiledNames(text: string): string {
  return text.replace(NOT_EXPORTED, '$1 is not a function: the file from which it is imported does not export it');
}
