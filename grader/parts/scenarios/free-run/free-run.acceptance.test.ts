import { EDITION } from '#grader/catalogue/course';
import { testById } from '#grader/catalogue/suites';
import { loaderFor } from '#grader/worker/run-task';
import { PROJECT_ROOT } from '#grader/root';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { runScenario } from '#harness/scenario/run-scenario';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { ofKind } from '#harness/trace/trace';
import { PART_FOLDERS } from '#kit/parts';

const code = loaderFor(
  Object.fromEntries(PART_FOLDERS.map((part) => [part, `${PROJECT_ROOT}/reference/${part}`])),
  EDITION,
);
const SCENARIO = testById('lab2b/free-run-3-2', EDITION) as SimulatedTest;

test('a person can send the request of a client before its time, and the history is checked', async () => {
  const run = (decisions: readonly object[]) =>
    runScenario(SCENARIO, { seed: 1, code, keepEvents: true, variation: { decisions: decisions as never } });
  const [plain, chosen] = [await run([]), await run([{ step: 45, do: 'run', event: 'client 2 request' }])];
  const firstOf = ({ trace }: typeof plain): number =>
    trace.find(({ kind, actor }) => kind === 'invoke' && actor === 'client 2')!.at;
  expect([plain.failure, chosen.failure]).toEqual([undefined, undefined]);
  expect(firstOf(chosen)).toBeLessThan(firstOf(plain) - 100_000);
});

test.each([
  ['lab2ac/free-run-3-1', 'propose "1.1"'],
  ['lab3b/free-run-3-1', 'split region 1 at "y" into 1 and 101'],
  ['lab5a/free-run-3-1', 'propose "1.1"'],
  ['lab5c/free-run-3-1', 'propose "1.1"'],
  ['lab5d/free-run-3-1', 'put "x"="1.0"'],
  ['lab4c/free-run-3-1', 'read "x" and "y", write "x" (transaction 1)'],
])('%s: the clients do what the part adds, and a correct solution passes', async (id, what) => {
  const { failure, trace } = await runScenario(testById(id, EDITION) as SimulatedTest, {
    seed: 1,
    code,
    keepEvents: true,
  });
  expect(failure).toBeUndefined();
  expect(trace.filter((event) => event.kind === 'invoke').map(({ data }) => data.what)).toContain(what);
});

test('a client may read the value of a put whose answer is lost, while that put still waits', async () => {
  const run = (decisions: readonly DecisionAt[]) =>
    runScenario(SCENARIO, { seed: 1, code, keepEvents: true, variation: { decisions } });
  const { step } = (await run([])).trace.find(({ kind, actor }) => kind === 'return' && actor === 'client 1')!;
  const { failure, trace } = await run([{ step: step!, do: 'drop', event: 'store 1 → client 1' }]);
  expect(failure?.message).toBeUndefined();
  const returned = trace.filter(({ kind }) => kind === 'return').map(({ actor }) => actor);
  expect(returned.slice(0, 2)).toEqual(['client 2', 'client 2']);
});

test('a transaction may read what another one has committed, while the answer to that commit is lost', async () => {
  const scenario = testById('lab4c/free-run-3-2', EDITION) as SimulatedTest;
  const run = (decisions: readonly DecisionAt[]) =>
    runScenario(scenario, { seed: 1, code, keepEvents: true, variation: { decisions } });
  const plain = (await run([])).trace;
  const answer = ofKind(plain, 'send').find(({ data }) => data.to === 'client 1' && /commit/i.test(data.summary!))!;
  const step = ofKind(plain, 'receive').find(({ data }) => data.message === answer.data.message)!.step!;
  // Client 2 must finish its next transaction before client 1 sends its commit again.
  const hurry = (_: unknown, i: number): DecisionAt => ({
    step: step + 1 + 3 * i,
    do: 'run',
    event: 'client 2 request',
  });
  const { failure, trace } = await run([
    { step, do: 'drop', event: `${answer.actor} → client 1` },
    ...Array.from({ length: 70 }, hurry),
  ]);
  expect(failure?.message).toBeUndefined();
  const returned = ofKind(trace, 'return').map(({ actor }) => actor);
  expect(returned.slice(0, 2)).toEqual(['client 2', 'client 2']);
});

test('in lab5a, a node that was cut off returns and the leader stays', async () => {
  const decisions = [
    { step: 400, do: 'isolate', store: 2 },
    { step: 1_000, do: 'rejoin', store: 2 },
  ];
  const terms = async (part: string): Promise<number> => {
    const scenario = testById(`${part}/free-run-3-1`, EDITION) as SimulatedTest;
    const { trace } = await runScenario(scenario, {
      seed: 1,
      code,
      keepEvents: true,
      variation: { decisions: decisions as never },
    });
    return Math.max(...trace.filter((event) => event.kind === 'status').map(({ data }) => Number(data.term)));
  };
  expect(await terms('lab2ac')).toBeGreaterThan(1);
  expect(await terms('lab5a')).toBe(1);
});
