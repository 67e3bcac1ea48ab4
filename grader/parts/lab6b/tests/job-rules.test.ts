import { numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import type { IndexJob, Schema } from '#kit/sql/schema';
import type { IndexState } from '#kit/sql/table';

import { INDEX, isHarmfulStep } from './job-rules';

const PROGRESS = { isFilled: false, isEmptied: false, isImpossible: false };

function schemaOf(state: IndexState, kind?: IndexJob['kind']): Schema {
  const table = { ...numbersTable(2, [valueIndex(state, { id: INDEX.indexId })]), id: INDEX.tableId };
  return { version: 2, databases: [], tables: [table], nextTableId: 9, jobs: kind ? [{ ...INDEX, kind }] : [] };
}

test('a step that makes an index public is harmful only without a backfill', () => {
  const [before, after] = [schemaOf('backfill', 'addIndex'), schemaOf('public', 'addIndex')];
  expect(isHarmfulStep(before, after, PROGRESS)).toBe(true);
  expect(isHarmfulStep(before, after, { ...PROGRESS, isFilled: true })).toBe(false);
});

test('a public index can only become write-only without harm, and only if it is being dropped', () => {
  expect(isHarmfulStep(schemaOf('public', 'dropIndex'), schemaOf('write-only'), PROGRESS)).toBe(false);
  expect(isHarmfulStep(schemaOf('public', 'dropIndex'), schemaOf('delete-only'), PROGRESS)).toBe(true);
  expect(isHarmfulStep(schemaOf('public'), schemaOf('write-only'), PROGRESS)).toBe(true);
});

test('a step that loses a table is harmful, but one that only loses its job is not', () => {
  const before = schemaOf('write-only', 'addIndex');
  expect(isHarmfulStep(before, { ...before, tables: [] }, PROGRESS)).toBe(true);
  expect(isHarmfulStep(before, { ...before, jobs: [] }, PROGRESS)).toBe(false);
});
