/**
 * Goal: a user can build the course's scenarios by hand with few choices, and save them. This happens in a free run: a
 * simulation that the user steers, instead of a graded test. Method: apply the debugger's moves (user actions, such as
 * crashing a store) to real runs. The reference survives each scenario. A mutant fails in the scenario, and the
 * debugger turns this failure into a test.
 */
import { type SpawnSyncReturns, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { ByHand } from '#browser/debugger/testing/by-hand';
import { SCENES } from '#browser/debugger/testing/scenes';
import { sessionOn } from '#browser/debugger/testing/session-on';
import { reportOf } from '#browser/debugger/worker/explain';
import type { Explained, Saved } from '#cli/debug/messages';
import { EDITION } from '#grader/catalogue/course';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { select } from '#grader/run/plan/plan';
import type { ReplayFile } from '#grader/run/plan/replay-file';
import { findSolution, foldersFor } from '#grader/run/plan/solution';
import { runTask } from '#grader/worker/run-task';
import type { SeedsResult } from '#grader/worker/task';
import { statesAfterSteps } from '#harness/report/story/story';
import { combineHashes } from '#harness/trace/hash';
import { toJavaScript } from '#harness/workers/loader/javascript';
import { lengthenStacks } from '#harness/workers/lockdown';
import { runTypekv } from '#tests/cli/testing/run-typekv';

const CHOICES_MAX = 25;
const MUTANTS = findMutants();

const folder = mkdtempSync(join(tmpdir(), 'typekv-scenes-'));

beforeAll(lengthenStacks);
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** Plans and runs a replay file on the reference, as a grade does. @returns the trace hash */
async function replayHash(replay: string): Promise<string> {
  const { parts, tests } = select({ parts: [], replay }, EDITION);
  const { test, firstSeed, seeds, variation } = tests[0]!;
  const folders = foldersFor(findSolution('reference', EDITION), parts, new Set());
  const control = { beats: new Int32Array(2), abandoned: () => false, report: () => undefined };
  const result = await runTask({ kind: 'seeds', testId: test.id, folders, firstSeed, seeds, variation }, control);
  return combineHashes((result as SeedsResult).runs.map((run) => run.traceHash));
}

/** Runs a saved test on a solution, with a minimal `test` in the place of jest. */
function runSavedTest(text: string, solution: string): SpawnSyncReturns<string> {
  const grade = `node ${join(PROJECT_ROOT, 'typekv')} grade --solution ${solution}`;
  const code = toJavaScript('saved.test.ts', text.replace('npx typekv grade', grade));
  const input = `const test = (_, run) => run(), exports = {};\n${code}`;
  return spawnSync(process.execPath, { cwd: folder, input, encoding: 'utf8' });
}

describe.each(SCENES)('$name', ({ name, test: testId, mutant, make }) => {
  let saved: Saved;

  test('a person makes it with few choices, and a grade repeats it with the same hash', async () => {
    const byHand = await ByHand.open(testId, join(PROJECT_ROOT, 'reference'));
    await make(byHand);
    const { choices, isFailed } = byHand;
    expect([isFailed, choices <= CHOICES_MAX]).toEqual([false, true]);
    saved = await byHand.save('replay');
    await byHand.until({ kind: 'end' });
    const file = join(folder, saved.name);
    writeFileSync(file, saved.text);
    const { traceHash } = byHand.session.moment;
    expect(await replayHash(file)).toBe(traceHash);
    // The command treats all scenes alike, so it replays only one.
    if (name !== SCENES[0]!.name) return;
    const options = ['--solution', 'reference', '--in-process', '--report', folder];
    expect((await runTypekv('grade', '--replay', file, ...options)).stdout).toContain(`trace ${traceHash}`);
  });

  test('a wrong solution fails in it, and its failure becomes a test', async () => {
    const home = join(folder, mutant.id);
    expect(
      injectMutant(
        MUTANTS.find(({ id }) => id === mutant.id)!,
        home,
      ),
    ).toBeUndefined();
    const { variation } = JSON.parse(saved.text) as ReplayFile;
    const session = sessionOn(testId, join(home, 'reference'), { variation });
    expect(await session.open()).toMatchObject({ end: { verdict: 'violation', property: mutant.property } });
    const { text } = (await session.answer({ kind: 'save', form: 'test', decisions: variation.decisions! })) as Saved;
    expect(text).toContain(`It violated: ${mutant.property}.`);
    if (name !== SCENES[0]!.name) return;
    // The run fails before the last decisions of the scene, so its report does not list these.
    const folders = { lab2a: join(home, 'reference', 'lab2a') };
    const { decidedFaults } = await reportOf({ testId, folders, seed: 1, variation, guess: undefined }, EDITION, [0]);
    expect([decidedFaults![0], decidedFaults!.at(-1)]).toEqual([
      'node 5 → node 1, one message, is lost',
      'node 5 → node 3, one message, is lost',
    ]);
    const { view } = (await session.answer({ kind: 'explain', decisions: variation.decisions! })) as Explained;
    const cut = view.symptom.story!.steps.findIndex(({ say }) => say.includes('cut off'));
    expect(view.symptom.story!.steps[cut]!.say).toBe('Node 1 is cut off from the others.');
    expect(statesAfterSteps(view.symptom.story!)[cut]!.get('node 5')!.isOff).toBe(true);
    const failed = runSavedTest(text, join(home, 'reference'));
    const report = /reports\/\S+\.html/.exec(failed.stderr)![0];
    expect([failed.status, existsSync(join(folder, report))]).toEqual([1, true]);
    const faults = /^Faults:\n((?: .*\n)+)/m.exec(readFileSync(join(folder, report.replace(/html$/, 'txt')), 'utf8'));
    expect(faults?.[1] ?? '').toContain('  decided: node 5 loses its power, and loses its unsynced writes\n');
    expect(runSavedTest(text, 'reference')).toMatchObject({ status: 0, stderr: '' });
  });
});
