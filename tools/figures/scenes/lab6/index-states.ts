import { numbersTable, valueIndex } from '#harness/scenario/sql/numbers-table';
import type { RowChange } from '#kit/sql/row-change';
import type { IndexState } from '#kit/sql/table';
import type { Client, Scene, Stage } from '#tools/figures/stage';
import { IndexedTable } from '#tools/figures/systems/indexed-table';

export const scene: Scene = {
  title: 'Two nodes write one row while an index is added',
  freePlay: 'lab6b/simulated-changes',
  async run(stage) {
    const [a, b] = [stage.client('Node A', 'uses the index'), stage.client('Node B', 'knows no index')];
    const table = startTable(stage);
    const [first, second] = [table.stored([7n, 1n, 0n]), table.stored([7n, 2n, 0n])];
    stage.given(2);
    stage.begin();

    await write(stage, table, a, 'public', { next: first });
    stage.step('Node A has added an index on `v`, so it inserts row 7 with the entry `(1, 7)`: value 1, row 7.');
    const reply = 'Node B touches only the keys that its own schema knows, so it neither removes nor adds an entry.';
    const verify = stage.ask('Node B deletes row 7, and inserts it again with `v = 2`. What is in the index then?', [
      { text: '(2, 7)', reply },
      { text: '(1, 7)', reply, isRight: true },
      { text: 'Nothing', reply },
    ]);

    await write(stage, table, b, 'absent', { old: first });
    stage.step('Node B has not heard of the index, so it deletes the row and leaves the entry behind.');

    await write(stage, table, b, 'absent', { next: second });
    verify(
      table
        .entries()
        .map(({ value, id }) => printEntry(value, id))
        .join(' '),
    );
    stage.step('It inserts row 7 again with `v = 2`, and writes no entry for it.');

    table.find(a, 1n, false);
    a.knows = { text: 'gets a wrong row', is: 'bad' };
    stage.step('A query for `v = 1` now finds row 7, whose value is 2.', {
      isBroken: true,
      blame: ['(1, 7)', 'v = 2'],
    });

    const again = startTable(stage);
    [a.knows, b.knows] = ['deletes and writes entries', 'only deletes entries'];
    await write(stage, again, a, 'write-only', { next: first });
    stage.step('Start again, in smaller steps: node A writes its first entry only after every node deletes entries.', {
      after: 1,
    });

    await write(stage, again, b, 'delete-only', { old: first });
    stage.check(again.entries().length === 0, 'the entry is gone');
    stage.step('Node B is still one step behind, but this time it removes the entry together with the row.');
  },
};

function startTable(stage: Stage): IndexedTable {
  const table = numbersTable(1, [valueIndex('public')]);
  return new IndexedTable(stage, { table, printRow: ([, v]) => `v = ${String(v)}`, printEntry });
}

function printEntry(value: unknown, id: unknown): string {
  return `(${String(value)}, ${String(id)})`;
}

/** Inserts or deletes a row, as a node does that knows the index in this state. */
function write(
  { code }: Stage,
  keys: IndexedTable,
  node: Client,
  state: IndexState | 'absent',
  { old, next }: RowChange,
): Promise<void> {
  const { insertRow, deleteRow } = code.load('#labs/lab6a/write-rows');
  const { entryChange } = code.load('#labs/lab6b/index-states');
  const table = numbersTable(1, state === 'public' ? [valueIndex(state)] : []);
  return keys.write(node, next === undefined ? 'delete' : 'insert', async (transaction) => {
    await (next === undefined ? deleteRow(transaction, table, old!) : insertRow(transaction, table, next));
    if (state === 'absent' || state === 'public') return;
    const { deleted, added } = entryChange(table, valueIndex(state), { ...(old && { old }), ...(next && { next }) });
    if (deleted !== undefined) transaction.delete(deleted.key);
    if (added !== undefined) transaction.put(added.key, added.value);
  });
}
