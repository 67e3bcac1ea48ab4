/** `typekv/lab`: the API for the tests of instructors and students. `docs/write-a-lab.md` teaches it. */
import type { Expectation, Found, TestOptions, World } from './api';
import { declareTest } from './declare-test';
import { checkExpectation } from './expectation';

export { type Client, type Model, NO_ANSWER, type NodeHandle, type TestOptions, type World } from './api';
export type { Node } from '#kit/node';

/**
 * Declares a test, which runs in a new world for each seed. Call it at the top level of a file.
 *
 * @param title a sentence that states what the test checks
 */
export function test(title: string, run: (world: World) => Promise<void> | void): void;
export function test(title: string, options: TestOptions, run: (world: World) => Promise<void> | void): void;
export function test(title: string, ...rest: readonly unknown[]): void {
  declareTest(title, rest.length > 1 ? rest[0] : {}, rest.at(-1));
}

/**
 * Fails the run unless `found` is as expected.
 *
 * @param property the heading of the page that states the rule
 */
export function check<Value>(
  property: string,
  expectation: Expectation<Found<Value>> & { readonly found: Value },
): void;
export function check<Value>(property: string, expectation: Expectation<Value> & { readonly found: Value }): void;
export function check<Value>(property: string, expectation: Expectation<Value> & { readonly found: Value }): void {
  checkExpectation(property, expectation);
}
