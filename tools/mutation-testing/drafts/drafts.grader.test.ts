/**
 * Goal: a failure of code with several mistakes marks a cause. Method: grade a draft whose causes are known, and a few
 * drawn ones. The nightly job draws enough of them to check the goals.
 */
import type { Mutant } from '#grader/mutants/mutants';
import { poolAndFolder } from '#tools/mutation-testing/testing/test-pool';

import { measureExplanations } from '../explanations/measure-explanations';
import { selectSuites } from '../select-mutants';
import { type Draft, drawDrafts } from './draw-drafts';
import { type DraftResult, explainDraft } from './explain-draft';

const { pool, folder } = poolAndFolder();

async function grade(drafts: readonly Draft[]): Promise<DraftResult[]> {
  const results: DraftResult[] = [];
  const options = { pool, folder, solution: 'reference', isZoo: false };
  for await (const result of measureExplanations(drafts, explainDraft, options)) results.push(result);
  return results;
}

function inElection(id: string, ...lines: string[]): Mutant {
  return { id, edits: [{ path: 'reference/lab2a/election.ts', lines }] } as unknown as Mutant;
}

test('a mistake that the run survives is listed, and the later one that fails the test is marked', async () => {
  const mutants = [
    inElection('wrong leader', "   state.role = 'follower';", '+  leader ||= 5;'),
    inElection(
      'votes twice',
      '-  const isFree = state.vote === 0 || state.vote === message.from;',
      '+  const isFree = true;',
    ),
  ];
  const [result] = await grade([{ id: 'known', part: 'lab2aa', mutants }]);
  expect(result!.failures).toContainEqual({
    test: 'lab2aa/one-vote',
    function: 'handleRequestVote',
    mark: 'cause',
    firstClause: 'other mutant',
  });
  expect(result!.mutants.map(({ isNamed }) => isNamed)).toEqual([true, true]);
});

test('drawn drafts blame no correct function, and most of their failures mark a cause', async () => {
  const results = await grade(drawDrafts(selectSuites(['lab2aa', 'lab2b', 'lab4b']), 3, ''));
  const marks = results.flatMap(({ failures }) => failures.map(({ mark }) => mark));
  expect(results.filter(({ mutants }) => mutants.length < 4 || mutants.length > 6)).toEqual([]);
  expect(results.flatMap(({ listed }) => listed).filter(({ hasMutant }) => !hasMutant)).toEqual([]);
  expect(marks).not.toContain('no mutant');
  expect(marks.filter((mark) => mark === 'cause').length / marks.length).toBeGreaterThan(2 / 3);
});
