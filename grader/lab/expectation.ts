import { check } from '#harness/checkers/check';
import { capitalized } from '#harness/report/story/from-trace/wording';
import type { Property } from '#harness/verdict/property';

import type { Actor, Expectation } from './api';
import { misuse, requireAwaited, requireFunction, requireKeys, requireText, requireThat } from './arguments';
import { comparedValues } from './compared-values';
import { isSameData, printData } from './data';

/** The clock of the current run, the time at which a check has last passed in it, and its last call of `inspect`. */
let run:
  | {
      readonly clock: { readonly now: number };
      acceptedAtMicros?: number;
      inspected?: { at: number; request: unknown };
    }
  | undefined;

export function setClockOfRun(clock: { readonly now: number }): void {
  run = { clock };
}

/** If a check fails at the same moment, the story is about this request. */
export function noteInspection(request: unknown): void {
  if (run !== undefined) run.inspected = { at: run.clock.now, request };
}

/** @param otherKeys the keys that the expectation may have besides those of `check` */
export function requireExpectation<Value>(
  property: string,
  expectation: Expectation<Value>,
  otherKeys: readonly string[] = [],
): void {
  requireText('the property', property);
  requireKeys('the expectation', expectation, ['what', 'expected', 'found', 'holds', 'at', ...otherKeys]);
  const { what, expected, holds, at = [] } = expectation;
  requireText('what', what);
  const missing = ['expected', 'found'].find((key) => !(key in expectation));
  if (missing !== undefined) throw misuse(`the expectation lacks the key '${missing}'`);
  const isActor = (actor: Actor | undefined): boolean => typeof actor?.name === 'string';
  requireThat([at].flat().every(isActor), 'at', 'a node or a list of nodes', at);
  if (holds === undefined) return;
  requireFunction('holds', holds);
  requireText('with holds, expected', expected);
}

export function isAsExpected<Value>({ expected, holds }: Expectation<Value>, found: Value): boolean {
  requireAwaited('found', found);
  requireAwaited('expected', expected);
  if (holds === undefined) return isSameData(expected, found);
  const result: unknown = holds(found);
  requireThat(typeof result === 'boolean', 'the result of holds', 'true or false', result);
  return result;
}

export function checkExpectation<Value>(property: string, expectation: Expectation<Value> & { found: Value }): void {
  requireExpectation(property, expectation);
  const { what, expected, found, holds, at = [] } = expectation;
  const printExpected = (): string => (holds === undefined ? printData(expected) : (expected as string));
  check(
    isAsExpected(expectation, found),
    property as Property,
    () => `${capitalized(what)}: expected ${printExpected()}, found ${printData(found)}.`,
    () => ({
      actors: [at].flat().map(({ name }) => name),
      ...comparedValues({
        asked: run?.inspected?.at === run?.clock.now ? run?.inspected?.request : undefined,
        allowed: holds === undefined ? [expected] : [],
        found,
      }),
      acceptedAtMicros: run?.acceptedAtMicros,
      comparison: [{ label: '', expected: printExpected(), yours: printData(found) }],
    }),
  );
  if (run !== undefined) run.acceptedAtMicros = run.clock.now;
}
