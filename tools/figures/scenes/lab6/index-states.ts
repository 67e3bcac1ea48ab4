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
    const reply = 'Node B has not heard of the index, so it neither removes nor adds an entry.';
    const verify = stage.ask('Node B deletes row 7, and inserts it again with `v = 2`. What is in the index then?', [
      { text: '(2, 7)', reply },
      { text: '(1, 7)', reply, isRight: true },
      { text: 'Nothing', reply },
    ]);

    await write(stage, table, b, 'absent', { old: first });
    await write(stage, table, b, 'absent', { next: second });
    verify(
      table
        .entries()
        .map(({ value, id }) => printEntry(value, id))
        .join(' '),
    );
    stage.step('Node B replaces the row, but it leaves the old entry behind and writes no new one.');

    table.find(a, 1n, false);
    a.knows = { text: 'gets a wrong row', is: 'bad' };
    stage.step('A query for `v = 1` now finds row 7, whose value is 2.', {
      isBroken: true,
      blame: ['(1, 7)', 'v = 2'],
    });

    const again = startTable(stage);
    [a.knows, b.knows] = ['removes and adds entries', 'only removes entries'];
    await write(stage, again, a, 'write-only', { next: first });
    stage.step(
      'Start again: no query uses the index yet, and node A adds entries only once all nodes know to remove them.',
      { after: 1 },
    );

    await write(stage, again, b, 'delete-only', { old: first });
    await write(stage, again, b, 'delete-only', { next: second });
    stage.check(again.entries().length === 0, 'the index is empty');
    stage.step(
      'This time node B removes the old entry when it replaces the row, so the index is incomplete, but not wrong.',
      { show: ['delete'] },
    );

    [a.knows, b.knows] = ['adds missing entries', 'removes and adds entries'];
    const { entryOf } = stage.code.load('#labs/lab6a/index-entries');
    const { key, value } = entryOf(numbersTable(1, []), valueIndex('backfill'), second);
    await again.write(a, 'entry of row 7', (transaction) => transaction.put(key, value));
    stage.step('Once every node adds entries too, node A goes through the table and adds the missing ones.');

    stage.check(again.find(a, 2n) === 'row 7', 'the query finds the row');
    [a.knows, b.knows] = [{ text: 'gets the right row', is: 'safe' }, 'uses the index'];
    stage.step('Only now do queries use the index, which is complete and stays complete.');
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
