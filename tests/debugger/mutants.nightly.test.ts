/**
 * Goal: the debugger opens a failing run at a step of its story, and not among idle timers and heartbeats.
 * Method: grade mutants (copies of the reference with one bug) of all labs, and open the replay file of each failure,
 * as a student would.
 */
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { openingPosition } from '#browser/debugger/page/opening';
import { sessionOn } from '#browser/debugger/testing/session-on';
import type { Explained, Opened, StepEvent } from '#cli/debug/messages';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { readReplay } from '#grader/run/plan/replay-file';
import { isHeartbeat } from '#harness/trace/vocabulary';
import { lengthenStacks } from '#harness/workers/lockdown';
import { runTypekv } from '#tests/cli/testing/run-typekv';

const folder = mkdtempSync(join(tmpdir(), 'typekv-debugged-'));

beforeAll(lengthenStacks);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/**
 * Grades a mutant with a seed that kills it with the default settings.
 * @returns its solution, and the replay file beside the report
 */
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
  const run = join(home, 'run.replay.json');
  writeFileSync(run, JSON.stringify({ schema: 1, test, seed, variation: { settings: {} } }));
  await runTypekv('grade', '--replay', run, '--solution', solution, '--report', report, '--no-type-check');
  const replay = readdirSync(report).find((file) => file.endsWith('.replay.json'))!;
  return { solution, replay: join(report, replay) };
}

/** The events at the position at which the debugger opens a run. */
async function openingEvents(solution: string, file: string): Promise<readonly StepEvent[]> {
  const { test, seed, variation } = readReplay(file);
  const session = sessionOn(test, solution, { seed, variation });
  const { steps, decisions, trace } = (await session.open()) as Opened;
  const explained = (await session.answer({ kind: 'explain', decisions })) as Explained;
  const position = openingPosition(explained, { trace, steps });
  expect(explained.view.symptom.story!.steps.map(({ event }) => event)).toContain(position);
  return trace.filter(({ step }) => step === position);
}

function isIdle({ actor, kind, data }: StepEvent): boolean {
  if (actor === 'world') return kind !== 'fault';
  return ['timer', 'state', 'receive'].includes(kind) || (kind === 'send' && isHeartbeat(data.type));
}

test.each([
  ['lab2a/vote-twice-in-a-term', 'lab2aa/simulated-elections', 1],
  ['lab2a/lost-append-never-sent-again', 'lab2ab/simulated-network', 5],
  ['lab2b/vote-not-persisted', 'lab2b/steady-clients', 1],
  ['lab2b/leader-answers-reads-at-once', 'lab2b/cut-off-leader-reads', 1],
  ['lab2c/install-not-atomic-data-first', 'lab2c/short-logs', 2],
  ['lab2c/snapshot-not-sent-for-last-discarded', 'lab2c/everything', 13],
  ['lab3a/members-change-when-proposed', 'lab3a/simulated-membership', 1],
  ['lab3b/early-vote-forgotten', 'lab3b/away-during-splits', 1],
  ['lab4b/no-conflict-check', 'lab4b/concurrent-requests', 3],
  ['lab4c/any-lock-deleted', 'lab4c/concurrent-recovery', 2],
])('%s: the debugger opens at a step of the story in which something happens', async (id, test, seed) => {
  const { solution, replay } = await failureOf(id, test, seed);
  expect((await openingEvents(solution, replay)).filter((event) => !isIdle(event))).not.toEqual([]);
});
