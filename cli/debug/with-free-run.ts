import { EDITION } from '#grader/catalogue/course';
import type { Selection } from '#grader/run/plan/plan';
import { testById } from '#grader/catalogue/suites';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { freeRunId } from '#grader/catalogue/free-run-size';
import { UsageError } from '#grader/usage-error';
import { PARTS } from '#kit/parts';

const SIZE_MAX = 9;

/** The index of the first part whose nodes can run without a test that drives them. */
const FIRST = PARTS.findIndex(({ name }) => name === 'lab2ac');

/**
 * Replaces the selected test with a free run: stores and clients that the user steers in the debugger, without a test
 * script. The part decides what the clients do: they propose entries to plain Raft nodes, or put and get. From lab3b to
 * lab4b, one more client splits and moves the region, and in lab4c they run transactions.
 * @throws UsageError if the part has no stores
 */
export function withFreeRun(selection: Selection, stores: number, clients = 2, seed = 1): Selection {
  const part = selection.parts.at(-1)!;
  if (part.loads !== undefined)
    throw new UsageError(`--stores: the suite ${part.name} chooses its stores itself. Use --seed, or name a part.`);
  if (part.actor === 'node')
    throw new UsageError(
      `--stores: only the tests of ${part.name} know how to start its nodes. Choose one with --test.`,
    );
  if (part.buildsOn().length < FIRST)
    throw new UsageError(`--stores: ${part.name} has no replication that runs by itself. Use lab2ac or a later part.`);
  if (Math.max(stores, clients) > SIZE_MAX)
    throw new UsageError(`--stores and --clients: the largest number is ${SIZE_MAX}.`);
  const test = testById(freeRunId(part.name, { stores, clients }), EDITION) as SimulatedTest;
  return { ...selection, tests: [{ test, firstSeed: seed, seeds: 1 }] };
}
