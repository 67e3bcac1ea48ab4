import { join } from 'node:path';

import { ByHand } from '#browser/debugger/testing/by-hand';
import { injectMutant } from '#grader/mutants/inject-mutant';
import { findMutants } from '#grader/mutants/mutants';
import { PROJECT_ROOT } from '#grader/root';
import { folderForTest } from '#harness/testing/fixtures';
import { lengthenStacks } from '#harness/workers/lockdown';

beforeAll(lengthenStacks);

test('after a long way, the page has the state before the last step, to mark what it changed', async () => {
  const byHand = await ByHand.open('lab2b/free-run-3-1', `${PROJECT_ROOT}/reference`);
  const { session } = byHand;
  const rolesBefore = () => session.moment.before.map(({ peers }) => peers[0]!.fields['role']);
  session.go(() => 40);
  await session.settled;
  await byHand.until({ kind: 'leader' });
  expect(rolesBefore()).toEqual(['candidate', 'follower', 'follower']);
  await byHand.elect(2);
  expect(rolesBefore()).toEqual(['follower', 'candidate', 'follower']);
});

test('the last step of a run has its trace and the state before it, also after a search or past the end', async () => {
  const folder = folderForTest();
  injectMutant(
    findMutants().find(({ id }) => id === 'lab2a/vote-twice-in-a-term')!,
    folder,
  );
  const { session } = await ByHand.open('lab2aa/simulated-elections', join(folder, 'reference'));
  const [run] = session.branches;
  const shown = () => {
    const { branch, moment } = session;
    const trace = branch.trace.filter(({ step }) => step === moment.step).map(({ kind }) => kind);
    return { step: moment.step, trace, votes: moment.before.map(({ peers }) => peers[0]!.fields['vote']) };
  };
  session.switchTo(run!);
  await session.settled;
  const last = shown();
  expect([last.step, last.trace.at(-1)]).toEqual([run!.steps, 'violation']);
  session.go(() => run!.steps - 5);
  session.search();
  await session.settled;
  expect([session.branch.name, shown()]).toEqual([expect.stringMatching(/^Branch 1, found from [\d.]+ ms$/), last]);
  session.go(() => run!.steps + 5);
  await session.settled;
  expect(shown()).toEqual(last);
});

test('a vote that is not persisted: the page shows the forbidden message, its line, and unsaved state', async () => {
  const folder = folderForTest();
  injectMutant(
    findMutants().find(({ id }) => id === 'lab2b/vote-not-persisted')!,
    folder,
  );
  const { session } = await ByHand.open('lab2b/steady-clients', join(folder, 'reference'));
  session.switchTo(session.branches[0]!);
  await session.settled;
  const { branch, moment } = session;
  const { actor, step, data } = branch.trace.find((event) => event.kind === 'attempt')!;
  expect([step, data.type]).toEqual([moment.step, expect.stringMatching(/^vote/)]);
  expect(moment.lines).toContainEqual({ actor, line: expect.stringMatching(/^reference\/lab2b\/[\w-]+\.ts:\d+$/) });
  expect(moment.stores.find((store) => store.actor === actor)!.onlyInMemory).toEqual([
    expect.stringContaining('is only in memory'),
  ]);
});
