/**
 * Goal: no variation gets false advice about kept objects, or in an optional lab that runs its code. Method: that of
 * `no-false-advice.acceptance.test.ts`, with the workloads that it leaves out.
 */
import { VARIATIONS, variedFiles } from '../variations';
import { WarmGrader } from '../warm-grader';
import { countsKeptObjects, measureOnly, measuredParts } from './advice-of';

const grader = new WarmGrader();

/** These never remove an item: a range for each version of a region, or a record of each commit. */
const HOLDERS: Readonly<Record<string, string>> = {
  'lab3b/module-state': 'ranges',
  'lab4b/module-state': 'succeeded',
  'lab6c/commit-of-another-key': 'commits',
};

const RAFT_OF_LAB5 = ['lab5a', 'lab5b', 'lab5c'];

/** The later folders whose workloads run the code of a folder. */
const USERS: Readonly<Record<string, readonly string[]>> = {
  lab2a: ['lab2c', 'lab3a', ...RAFT_OF_LAB5, 'lab5d'],
  lab2c: ['lab3a', 'lab5c'],
  lab3a: RAFT_OF_LAB5,
  lab4a: ['lab4b', 'lab4c'],
  lab6a: ['lab6b'],
};

const MEASURED = VARIATIONS.filter(({ folder }) => measuredParts([folder]).length > 0);

test.each(MEASURED)('the variation $id gets no false advice', async (variation) => {
  const { id, folder } = variation;
  const parts = measuredParts([folder, ...(USERS[folder] ?? [])]);
  const isWanted = (workload: string): boolean =>
    countsKeptObjects(workload) || (/^lab[56]/.test(workload) && !workload.startsWith(folder));
  const { pool, folders } = grader.load(variedFiles([variation]));
  const { advice, failures } = await measureOnly(pool, folders, parts, isWanted);
  expect(failures).toEqual([]);
  const found = Object.entries(advice).map(([part, { unit, holder }]) => [part, unit, holder]);
  expect(found).toEqual(id in HOLDERS ? [[folder, 'objects kept', HOLDERS[id]]] : []);
});
