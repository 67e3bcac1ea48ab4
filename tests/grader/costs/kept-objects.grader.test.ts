/**
 * Goal: each part gives advice about code that keeps what it has finished with, and none about a bounded cache of the
 * same things. Method: add one call to a function of the reference, which remembers its arguments.
 */
import { type Change, measurer } from './changed-solutions';

const measure = measurer();

/** The part, a file, a text in it before which a statement may stand, and what that statement remembers. */
const PLACES: readonly (readonly [part: string, file: string, text: string, kept: string])[] = [
  ['lab1', 'lab1/standalone-storage', 'return this.engine.snapshot();', 'this.engine'],
  ['lab2aa', 'lab2a/election', 'state.term = term;', 'term'],
  ['lab2ab', 'lab2a/log', 'log.snapshotIndex = index;', 'log'],
  ['lab2ac', 'lab2a/ready', 'return {\n    hardState: changedHardState', 'state.messages'],
  ['lab2b', 'lab2b/propose', 'peer.proposals.push(', 'peer, callback'],
  ['lab2c', 'lab2c/raft-snapshot', 'resetTo(', 'state'],
  ['lab2c', 'lab2c/install-snapshot', 'for (const cf of DATA_COLUMN_FAMILIES)', 'region, reader'],
  ['lab3a', 'lab3a/leader-transfer', 'state.transferTarget = target;', 'target'],
  ['lab3a', 'lab3a/membership', 'state.progress.delete(', 'state'],
  ['lab3b', 'lab3b/split', 'batch.push(putRegion(left));', 'peer, left'],
  ['lab3c', 'lab3c/balance-region', 'const fullestFirst', 'input'],
  ['lab4a', 'lab4a/mvcc', "batch.push({ type: 'delete', cf: 'lock'", 'key'],
  ['lab4b', 'lab4b/commit', 'for (const key of keys)', 'store, transaction'],
  ['lab4c', 'lab4c/check-txn-status', 'return store.update(', 'store'],
  ['lab5a', 'lab5a/pre-vote', 'state.preVotes.add(', 'message'],
  ['lab5b', 'lab5b/read-index', 'reads.confirming = [];', 'reads.confirming'],
  ['lab5c', 'lab5c/joint-consensus', 'state.confState = ', 'state.confState'],
  ['lab5d', 'lab5d/replicator', 'await this.host.apply(', 'this.host, entries'],
  ['lab6a', 'lab6a/write-rows', 'const conflict = await', 'transaction, next'],
  ['lab6b', 'lab6b/backfill-index', 'await batch.addEntries(', 'host, batch'],
  ['lab6c', 'lab6c/change-merger', 'return { transactions: t', 'complete'],
  ['lab6c', 'lab6c/region-feed', 'reader.close();', 'this.host, reader'],
];

function remembering(limit: number, file: string, text: string, kept: string): Change {
  const statement = `if (finished.push([${kept}]) > ${limit}) finished.shift();`;
  return [file, text, `${statement} $&`, 'import ', 'const finished = []; import '];
}

describe.each(PLACES)('%s, in %s', (part, file, text, kept) => {
  test('a list without a limit gets advice that names it', async () => {
    const { advice, failures } = await measure(part, remembering(Infinity, file, text, kept));
    expect(failures).toEqual([]);
    expect(advice).toMatchObject({ [part]: { unit: 'objects kept', holder: 'finished' } });
  });

  test('a list of the last 100 gets none', async () => {
    const { advice, failures } = await measure(part, remembering(100, file, text, kept));
    expect([advice, failures]).toEqual([{}, []]);
  });
});
