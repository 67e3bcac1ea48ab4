/** Goal: the debugger shows the same run that is graded, and a run with the user's decisions can be reproduced. */
import type { Goal, Moment, Opened } from '#cli/debug/messages';
import { EDITION } from '#grader/catalogue/course';
import { NO_SOLUTION, replicatedSet } from '#grader/lab/testing/replicated-set';
import { type RunResult, runScenario } from '#harness/scenario/run-scenario';
import type { DecisionAt } from '#harness/simulation/decisions/decision';
import { combineHashes } from '#harness/trace/hash';
import { NotImplemented } from '#kit/errors';

import { allowedIn } from './allowed-faults';
import { WorkerSession } from './session';

const SEED = 3;
const SCENARIO = replicatedSet();

function open(): WorkerSession {
  const run = { test: SCENARIO, code: NO_SOLUTION, seed: SEED, variation: {} };
  return new WorkerSession({ course: EDITION, folders: {}, ...run });
}

async function show(session: WorkerSession, step: number, decisions: readonly DecisionAt[] = []): Promise<Moment> {
  return (await session.answer({ kind: 'show', step, decisions, knownSteps: 0 })) as Moment;
}

/** Runs the same decisions without the debugger, as `grade --replay` does. */
function replay(decisions: readonly DecisionAt[]): Promise<RunResult> {
  return runScenario(SCENARIO, { seed: SEED, code: NO_SOLUTION, keepEvents: false, variation: { decisions } });
}

test('without decisions, each step and the end are those of the graded run', async () => {
  const session = open();
  const { steps } = (await session.open()) as Opened;
  const graded = await runScenario(SCENARIO, { seed: SEED, code: NO_SOLUTION, keepEvents: false });
  const end = await show(session, steps);
  expect([steps, end.traceHash, end.end?.verdict]).toEqual([graded.events, combineHashes([graded.traceHash]), 'pass']);
  const forwards = [await show(session, 40), await show(session, 41), await show(session, 42)];
  const backwards = [await show(session, 42), await show(session, 41), await show(session, 40)];
  expect(backwards.reverse().map(({ traceHash }) => traceHash)).toEqual(forwards.map(({ traceHash }) => traceHash));
});

test('each offered event happens next if chosen, and a replay of the decisions has the same hash', async () => {
  const session = open();
  const { pending } = await show(session, 40);
  expect(pending.length).toBeGreaterThan(3);
  for (const { id, kind, messages } of pending.slice(0, 5)) {
    if (kind === 'test') continue;
    const decisions: DecisionAt[] = [{ step: 41, do: 'run', event: id }];
    const { trace, pending: after } = await show(session, 41, decisions);
    if (messages !== undefined) expect(trace.at(-1)!.step).toBe(41);
    if (messages !== undefined) expect(after.flatMap((event) => event.messages ?? [])).not.toContain(messages[0]);
    const end = await show(session, Infinity, decisions);
    expect([id, end.traceHash]).toEqual([id, combineHashes([(await replay(decisions)).traceHash])]);
  }
});

test('a message can be dropped, duplicated and delayed', async () => {
  const session = open();
  const { pending } = await show(session, 40);
  const event = pending.find(({ kind, from = '' }) => kind === 'message' && from.startsWith('store'))!;
  const [message] = event.messages!;
  const kindsOf = async (decision: DecisionAt): Promise<readonly string[]> => {
    const { trace } = await show(session, Infinity, [decision]);
    return trace
      .filter(({ kind, data }) => (kind === 'receive' || kind === 'drop') && data.message === message)
      .map(({ kind }) => kind);
  };
  expect(await kindsOf({ step: 41, do: 'drop', event: event.id })).toEqual(['drop']);
  expect(await kindsOf({ step: 41, do: 'duplicate', event: event.id })).toEqual(['receive', 'receive']);
  const { trace } = await show(session, Infinity, [{ step: 41, do: 'delay', event: event.id, ms: 20 }]);
  expect(trace.find(({ kind, data }) => kind === 'receive' && data.message === message)!.at).toBe(event.at + 20_000);
});

test('stores crash, restart and pause, links are cut, and everything heals', async () => {
  const session = open();
  const decisions: DecisionAt[] = [
    { step: 41, do: 'crash', store: 1, unsynced: 'lost' },
    { step: 42, do: 'pause', store: 2 },
    { step: 43, do: 'cut', from: 2, to: 3 },
    { step: 44, do: 'heal' },
  ];
  const before = await show(session, 43, decisions);
  expect(before.stores.map(({ condition }) => condition)).toEqual(['down', 'paused', 'running']);
  expect(before.links.filter(({ isCut }) => isCut).map(({ from, to }) => [from, to])).toEqual([['store 2', 'store 3']]);
  const after = await show(session, 60, decisions);
  expect(after.stores.map(({ condition }) => condition)).toEqual(['running', 'running', 'running']);
  expect(after.links.filter(({ isCut }) => isCut)).toEqual([]);
  expect((await show(session, Infinity, decisions)).end).toMatchObject({ verdict: 'pass', message: '' });
});

test('a store is cut off from all others, and connected again', async () => {
  const session = open();
  const isolated: DecisionAt[] = [{ step: 41, do: 'isolate', store: 2 }];
  const cut = (await show(session, 41, isolated)).links.filter(({ isCut }) => isCut);
  expect(cut.map(({ from, to }) => [from, to])).toEqual([
    ['store 1', 'store 2'],
    ['store 2', 'store 1'],
    ['store 2', 'store 3'],
    ['store 3', 'store 2'],
  ]);
  const connected = await show(session, 42, [...isolated, { step: 42, do: 'rejoin', store: 2 }]);
  expect(connected.links.filter(({ isCut }) => isCut)).toEqual([]);
});

test('a run continues until a goal is reached', async () => {
  const session = open();
  const until = async (step: number, goal: Goal): Promise<Moment> =>
    (await session.answer({ kind: 'until', step, decisions: [], knownSteps: step, goal })) as Moment;
  const answered = await until(10, { kind: 'answer' });
  expect(answered.trace.filter(({ kind }) => kind === 'return').map(({ step }) => step)).toEqual([answered.step]);
  const touched = await until(10, { kind: 'actor', actor: 'store 3' });
  expect(touched.trace.filter(({ actor }) => actor === 'store 3').every(({ step }) => step === touched.step)).toBe(
    true,
  );
});

test('a test offers only the faults that it declares, and none after it has ended its faults', () => {
  const test = { ...SCENARIO, usesLabApi: undefined, faults: ['partition', 'slow disk'] } as const;
  const [during, after] = [false, true].map((hasHealed) => allowedIn(test, { hasHealed }));
  expect([...during!.decisions]).toEqual(['run', 'heal', 'drop', 'isolate', 'rejoin', 'cut', 'connect']);
  expect(during!.limit).toBe('This test allows only these faults: lost messages, cut links.');
  expect([...after!.decisions]).toEqual([]);
});

test.each(['lab2ac/free-run-5-1', 'lab2b/everything'])('if %s fails at its start, it says why', async (id) => {
  const test = {
    id,
    title: 'free',
    faults: [],
    run: () => Promise.reject(new NotImplemented('lab2a: becomeFollower')),
  };
  const session = new WorkerSession({ course: EDITION, folders: {}, test, code: NO_SOLUTION, seed: 1, variation: {} });
  const message = 'The run has ended before its first event. not implemented yet: lab2a: becomeFollower';
  expect(await session.open()).toEqual({ kind: 'refused', message });
});
