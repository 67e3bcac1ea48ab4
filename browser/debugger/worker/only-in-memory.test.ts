import { lostInCrash } from './only-in-memory';

const log = { entries: [], snapshotIndex: 6, snapshotTerm: 1 };
const durable = { hardState: { term: 2, vote: 0, commit: 6 }, lastIndex: 6, lastTerm: 1 };

test('a vote that is not on the disk is lost in a crash, and so is an entry', () => {
  expect(lostInCrash({ term: 2, vote: 3, log }, durable)).toEqual([
    'vote 3 of term 2 is only in memory: the disk has vote 0 of term 2',
  ]);
  const entries = [{ entryType: 0, index: 7, term: 2, data: new Uint8Array() }];
  expect(lostInCrash({ term: 2, vote: 0, log: { ...log, entries } }, durable)).toEqual([
    'the last entry 7@2 is only in memory: the last entry of the disk is 6@1',
  ]);
});

test('if memory and disk agree, a crash loses nothing', () => {
  expect(lostInCrash({ term: 2, vote: 0, log }, durable)).toEqual([]);
});
