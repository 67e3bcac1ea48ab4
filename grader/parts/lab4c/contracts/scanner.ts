import type { Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { checkReads } from '#grader/parts/lab4a/contracts/observed-reads';
import { PASSES_READ_ERRORS } from '#grader/parts/lab4b/contracts/requests';
import { firstKeyIn } from '#grader/parts/scenarios/mvcc/read-records';
import { describeKey } from '#grader/parts/scenarios/mvcc/show-keys';
import { printEnds } from '#kit/print-ends';
import type * as Scanner from '#labs/lab4c/scanner';

const FINDS_FIRST: Clause = {
  broken: 'did not return the first key at or after `start` that has a lock or a record',
  hint: 'In which column families can a key appear? Which of your keys are user keys, and which are stored keys?',
  exam: {
    rule: 'The next key is the smallest one that has a lock or a record. A key that is being inserted has only a lock.',
  },
};

export const SCANNER: Contracts<typeof Scanner> = {
  nextKey(call, transaction, start) {
    const given = (): string => `It got the start key ${printEnds(start)}.`;
    const reads = checkReads(call, transaction, given, (key, data) => {
      const expected = firstKeyIn(data, start);
      call.given(() => (expected === undefined ? given() : `${given()} ${describeKey(data.tree, expected)}`));
      call.expect(FINDS_FIRST, { result: [expected, key] });
    });
    call.onReturn((key) => {
      if (reads.unreadData === undefined) return;
      call.given(given);
      call.expect(PASSES_READ_ERRORS, { result: [firstKeyIn(reads.unreadData, start), key] });
    });
  },
};
