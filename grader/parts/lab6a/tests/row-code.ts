import type { entryOf, isUniqueEntry } from '#labs/lab6a/index-entries';
import type { encodeColumns, encodeKeyValue } from '#labs/lab6a/key-codec';
import type { decodeRow, encodeRow } from '#labs/lab6a/row-codec';
import type { deleteRow, insertRow, updateRow } from '#labs/lab6a/write-rows';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import type { ModuleScope } from '#harness/simulation/code-source';
import type { ScenarioContext } from '#harness/scenario/context';
import type { SubjectNotes } from '#harness/scenario/subject-notes';
import type { MethodTexts } from '#harness/scenario/traced-calls';
import type { RowConflict, StoredRow } from '#kit/sql/row-change';
import type { Table } from '#kit/sql/table';
import type { Value } from '#kit/sql/value';
import { returns } from '#harness/trace/facts';

import { withCheckedResults } from './check-results';
import { printKey, printRow } from './print-values';

/** The solution's functions that the tests of lab6a call. */
export interface RowCode {
  readonly encodeKeyValue: typeof encodeKeyValue;
  readonly encodeColumns: typeof encodeColumns;
  readonly encodeRow: typeof encodeRow;
  readonly decodeRow: typeof decodeRow;
  readonly entryOf: typeof entryOf;
  readonly isUniqueEntry: typeof isUniqueEntry;
  readonly insertRow: typeof insertRow;
  readonly updateRow: typeof updateRow;
  readonly deleteRow: typeof deleteRow;
}

const CODEC_TEXTS: MethodTexts<RowCode> = {
  encodeRow: { call: (row) => `encodeRow(${printRow(row)})`, result: (bytes) => returns(printKey(bytes)) },
  decodeRow: { call: (bytes) => `decodeRow(${printKey(bytes)})`, result: (row) => returns(printRow(row)) },
  entryOf: {
    call: (_, index, { row }) => `entryOf(${index.name}, ${printRow(row)})`,
    result: ({ key, value }) => returns(`the key ${printKey(key)} with the value ${printKey(value)}`),
  },
};

/** A test of changes calls the other functions only to check the result, so its report leaves those calls out. */
export const CHANGE_TEXTS: MethodTexts<RowCode> = {
  insertRow: {
    call: (_, __, next) => `insertRow(${printRow(next.row)})`,
    result: (conflict) => returns(printConflict(conflict)),
  },
  updateRow: {
    call: (_, __, old, next) => `updateRow(from ${printRow(old.row)} to ${printRow(next.row)})`,
    result: (conflict) => returns(printConflict(conflict)),
  },
  deleteRow: { call: (_, __, old) => `deleteRow(${printRow(old.row)})` },
};

/** @param notes where the calls are recorded for a report */
export function rowCodeOf(code: ModuleScope, notes: SubjectNotes, texts = CODEC_TEXTS): RowCode {
  const all: RowCode = {
    ...code.load('#labs/lab6a/key-codec'),
    ...code.load('#labs/lab6a/row-codec'),
    ...code.load('#labs/lab6a/index-entries'),
    ...code.load('#labs/lab6a/write-rows'),
  };
  return notes.traced(withCheckedResults(all), texts);
}

export async function loadRowCode(context: ScenarioContext, texts = CODEC_TEXTS): Promise<RowCode> {
  const code = await loadCode(context);
  return rowCodeOf(code, code.subject('rows'), texts);
}

/** What identifies a conflict. A solution may return a copy of the index. */
export function conflictFields(conflict: RowConflict | undefined): object | undefined {
  return conflict && { handle: conflict.handle, index: conflict.index && { name: conflict.index.name } };
}

export function printConflict(conflict: RowConflict | undefined): string {
  if (conflict === undefined) return 'no conflict';
  const { handle, index } = conflict;
  return (
    `a conflict with the row ${printKey(handle)} in ` +
    `${index === undefined ? 'the primary key' : `the index ${index.name}`}`
  );
}

/** Builds a stored row with its handle, as the server does. */
export function storedRow({ encodeColumns: encode }: RowCode, table: Table, ...row: Value[]): StoredRow {
  return { handle: encode(table, table.primaryKey, row), row: Object.freeze(row) };
}
