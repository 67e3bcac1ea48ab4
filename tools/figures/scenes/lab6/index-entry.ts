import { numbersTable } from '#harness/scenario/sql/numbers-table';
import type { Table } from '#kit/sql/table';
import type { Scene } from '#tools/figures/stage';
import { IndexedTable } from '#tools/figures/systems/indexed-table';

const PEOPLE: Table = {
  ...numbersTable(1, [{ id: 2, name: 'by_city', columns: [2], isUnique: false, state: 'public' }]),
  columns: (['id', 'email', 'city'] as const).map((name) => ({
    name,
    type: { name: name === 'id' ? 'bigint' : 'varchar' },
    isNullable: false,
    state: 'public',
  })),
};

export const scene: Scene = {
  title: 'Ann moves to Rome',
  freePlay: 'lab6a/crashes',
  async run(stage) {
    const { insertRow, updateRow } = stage.code.load('#labs/lab6a/write-rows');
    let isOff = false;
    const server = stage.client('Server', 'idle', () => ({ isOff, standing: isOff ? 'crashed' : '' }));
    const start = async (): Promise<IndexedTable> => {
      const people = new IndexedTable(stage, {
        table: PEOPLE,
        printRow: ([, email, city]) => `${String(email)}, ${String(city)}`,
        printEntry: (city, id) => `${String(city)} → row ${String(id)}`,
      });
      for (const row of [ann('Oslo'), [2n, 'bob@x.org', 'Oslo']])
        await people.write(server, 'insert', (transaction) => insertRow(transaction, PEOPLE, people.stored(row)));
      return people;
    };
    const move = (people: IndexedTable, table: Table): Promise<void> =>
      people.write(server, 'row 1: Rome', (transaction) =>
        updateRow(transaction, table, people.stored(ann('Oslo')), people.stored(ann('Rome'))),
      );
    const people = await start();
    stage.begin();

    server.knows = `Oslo: ${people.find(server, 'Oslo')}`;
    stage.step('To find who lives in Oslo, the server looks the city up in the index, and finds Ann and Bob.');

    await move(people, { ...PEOPLE, indexes: [] });
    server.knows = 'next: the index';
    stage.step('Ann moves to Rome, and the server commits her new row in a first transaction.');

    [isOff, server.knows] = [true, 'remembers nothing'];
    stage.step('The server crashes before its second transaction, which would have updated the index.', {
      fault: 'server crashes',
    });
    const reply = 'The query reads the index and not the rows, and no entry says Rome.';
    const verify = stage.ask('After the restart, a query asks who lives in Rome. What does it find?', [
      { text: 'Ann', reply },
      { text: 'Nobody', reply, isRight: true },
    ]);

    verify(people.find(server, 'Rome', false) === 'no row' ? 'Nobody' : 'Ann');
    [isOff, server.knows] = [false, { text: 'misses Ann', is: 'bad' }];
    stage.step('The query misses Ann, because her entry still says Oslo, and nothing will ever repair it.', {
      isBroken: true,
      blame: ['Oslo → row 1', 'ann@x.org, Rome'],
    });

    const again = await start();
    await move(again, PEOPLE);
    server.knows = 'one commit';
    stage.step('Back to step 1: now a single transaction writes the row and replaces its entry.', {
      after: 1,
      show: ['row 1: Rome'],
    });

    stage.check(again.find(server, 'Rome') === 'row 1', 'the query finds Ann');
    server.knows = { text: 'finds Ann', is: 'safe' };
    stage.step('The query finds Ann, and no crash can separate her row from its entry, because they commit together.');
  },
};

function ann(city: string): [bigint, string, string] {
  return [1n, 'ann@x.org', city];
}
