/**
 * Goal: the debugger marks the bug of a wrong solution at the step that it shows first, or at most ten steps earlier.
 * Method: grade mutants (copies of the reference with one bug) of all labs, and open the replay file of each failure,
 * as a student would.
 */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import type { Moment, Opened } from '#cli/debug/messages';
import { Marks } from '#browser/debugger/page/marks';
import { openingStep } from '#browser/debugger/page/opening';
import { Session } from '#browser/debugger/worker/session';
import { runTypekv } from '#tests/cli/testing/run-typekv';
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { testById } from '#grader/catalogue/suites';
import { readReplay } from '#grader/run/plan/replay-file';
import { loaderFor } from '#grader/worker/run-task';
import { injectMutant } from '#grader/zoo/inject-mutant';
import { findMutants } from '#grader/zoo/mutants';
import { lengthenStacks } from '#harness/workers/lockdown';
import { PART_FOLDERS } from '#kit/parts';

const STEPS_MAX = 10;

const folder = mkdtempSync(join(tmpdir(), 'typekv-debugged-'));

beforeAll(lengthenStacks);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Grades a mutant with the seed that kills it. @returns its solution, and the replay file beside the report */
async function failureOf(
  id: string,
  test: string,
  seed: number,
): Promise<{ readonly solution: string; readonly replay: string }> {
  const home = join(folder, id);
  expect(
    injectMutant(
      findMutants().find((mutant) => mutant.id === id)!,
      home,
    ),
  ).toBeUndefined();
  const [solution, report] = [join(home, 'reference'), join(home, 'reports')];
  const [part = '', name = ''] = test.split('/');
  await runTypekv(
    'grade',
    part,
    '--test',
    name,
    '--seed',
    String(seed),
    '--solution',
    solution,
    '--report',
    report,
    '--no-type-check',
  );
  const replay = readdirSync(report).find((file) => file.endsWith('.replay.json'))!;
  return { solution, replay: join(report, replay) };
}

/**
 * The debugger's hints near the step that it shows first: the events marked as causes, and the fields that this step
 * changed.
 */
async function marksOf(solution: string, file: string): Promise<readonly string[]> {
  const { test, seed, variation } = readReplay(file);
  const code = loaderFor(Object.fromEntries(PART_FOLDERS.map((part) => [part, join(solution, part)])));
  const session = new Session({ test: testById(test) as SimulatedTest, code, seed, variation });
  const { steps, end, decisions, trace } = (await session.open()) as Opened;
  const marks = new Marks();
  marks.read(trace, end.operations);
  const opened = openingStep(end, marks, steps);
  const { stores, before } = (await session.answer({ kind: 'show', step: opened, decisions, knownSteps: 0 })) as Moment;
  const near = marks.all.filter(({ kind, step }) => kind === 'cause' && Math.abs(opened - step) <= STEPS_MAX);
  return [
    ...near.map(({ step, actor, text }) => `${opened - step} steps before: ${actor} ${text}`),
    ...changes(stores, before),
  ];
}

function changes(stores: Moment['stores'], before: Moment['before']): readonly string[] {
  return stores.flatMap(({ actor, peers }, i) =>
    peers.flatMap(({ fields }, j) =>
      Object.entries(fields).flatMap(([name, value]) => {
        const old = before[i]?.peers[j]?.fields[name];
        return old === value ? [] : [`changed here: ${actor} ${name} ${old} → ${value}`];
      }),
    ),
  );
}

test.each([
  ['lab2a/vote-twice-in-a-term', 'lab2aa/simulated-elections', 1, 'changed here: store 1 vote 1 → 2'],
  ['lab2a/lost-append-never-sent-again', 'lab2ab/simulated-network', 20, 'the answer to these entries is lost'],
  [
    'lab2b/vote-not-persisted',
    'lab2b/steady-clients',
    1,
    'makes the write with which the run ends: put hard state term 1 vote 0',
  ],
  [
    'lab2b/leader-answers-reads-at-once',
    'lab2b/steady-clients',
    1,
    'repeats until the end: rawGet: regionError message this store has no peer',
  ],
  [
    'lab2c/install-not-atomic-data-first',
    'lab2c/short-logs',
    2,
    'makes the write with which the run ends: put default/',
  ],
  ['lab2c/snapshot-not-sent-for-last-discarded', 'lab2c/everything', 13, 'for the last time. store 5 stays at commit'],
  ['lab3a/members-change-when-proposed', 'lab3a/simulated-membership', 1, 'changed here: store 4 members'],
  [
    'lab3b/early-vote-forgotten',
    'lab3b/away-during-splits',
    1,
    'makes the write with which the run ends: put region 1',
  ],
  ['lab4b/no-conflict-check', 'lab4b/concurrent-requests', 3, 'sends an answer that cannot be right: prewrite'],
  ['lab4c/any-lock-deleted', 'lab4c/concurrent-recovery', 2, 'unlock "b"'],
])('%s: the debugger marks the mistake', async (id, test, seed, mark) => {
  const { solution, replay } = await failureOf(id, test, seed);
  const marks = await marksOf(solution, replay);
  process.stdout.write(`${id}\n${marks.map((one) => `  ${one.slice(0, 200)}\n`).join('')}`);
  expect(marks.join('\n')).toContain(mark);
});
