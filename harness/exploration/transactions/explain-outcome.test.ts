import type { CommitOutcome } from '#cluster/client/transactions/commit-outcome';

import { type TransactionView, explain } from './explain-outcome';
import type { Program, Values } from './program';

const BEFORE: Values = { x: '0', y: '0' };
const BOTH: Values = BEFORE;

const increment: Program = { name: 'increments x', writes: ({ x }) => ({ x: String(Number(x) + 1) }) };
const writeX: Program = { name: 'writes x', writes: () => ({ x: 'left' }) };
const writeY: Program = { name: 'writes y', writes: () => ({ y: 'right' }) };
const writeBoth: Program = { name: 'writes both', writes: () => ({ x: '1', y: '1' }) };
const readBoth: Program = { name: 'reads both', writes: () => ({}) };

function committed(
  program: Program,
  startTimestamp: bigint,
  read: Values,
  commitTimestamp: bigint | undefined,
): TransactionView {
  return { program, startTimestamp, read, outcome: { kind: 'committed', commitTimestamp } };
}

/** @param outcome `undefined` if the transaction's client crashed */
function failed(program: Program, read: Values, outcome?: CommitOutcome): TransactionView {
  return { program, startTimestamp: 1n, read, outcome };
}

const ABORTED: CommitOutcome = { kind: 'aborted', reason: '' };

test.each<[string, ReturnType<typeof explain>, TransactionView, TransactionView, Values]>([
  [
    'one after the other',
    'serial order',
    committed(increment, 1n, BOTH, 2n),
    committed(increment, 3n, { x: '1', y: '0' }, 4n),
    { x: '2', y: '0' },
  ],
  [
    'a lost update',
    undefined,
    committed(increment, 1n, BOTH, 3n),
    committed(increment, 2n, BOTH, 4n),
    { x: '1', y: '0' },
  ],
  [
    'write skew',
    'write skew',
    committed(writeX, 1n, BOTH, 3n),
    committed(writeY, 2n, BOTH, 4n),
    { x: 'left', y: 'right' },
  ],
  [
    'a read of old values',
    undefined,
    committed(writeX, 1n, BOTH, 2n),
    committed(writeY, 3n, BOTH, 4n),
    { x: 'left', y: 'right' },
  ],
  [
    'a fractured read',
    undefined,
    committed(writeBoth, 1n, BOTH, 3n),
    committed(readBoth, 2n, { x: '1', y: '0' }, undefined),
    { x: '1', y: '1' },
  ],
  ['a commit that is not there', undefined, committed(writeX, 1n, BOTH, 2n), failed(writeY, {}), BEFORE],
  [
    'an aborted transaction that is there',
    undefined,
    failed(writeX, BOTH, ABORTED),
    failed(writeY, {}),
    { x: 'left', y: '0' },
  ],
  [
    'a crashed transaction that is there',
    'serial order',
    failed(writeBoth, BOTH),
    failed(writeY, {}),
    { x: '1', y: '1' },
  ],
  ['a crashed transaction that is not there', 'serial order', failed(writeBoth, BOTH), failed(writeY, {}), BEFORE],
  ['half of a crashed transaction', undefined, failed(writeBoth, BOTH), failed(writeY, {}), { x: '1', y: '0' }],
])('%s', (_, expected, left, right, after) => {
  expect(explain(BEFORE, [left, right], after)).toBe(expected);
  expect(explain(BEFORE, [right, left], after)).toBe(expected);
});
