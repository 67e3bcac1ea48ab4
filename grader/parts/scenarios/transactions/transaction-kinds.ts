import type { ScenarioContext } from '#harness/scenario/context';
import type { RecordedTransaction } from '#harness/scenario/transactions/recorded-transaction';

import { ACCOUNTS, checkTotal, transfer } from './bank';

/** Returns a random number below a bound. */
export type Draw = (bound: number) => number;

/** A kind of transaction. `writer` is unique, and is part of each value that the transaction writes. */
export interface TransactionKind {
  readonly name: string;
  run(transaction: RecordedTransaction, draw: Draw, writer: string, context: ScenarioContext): Promise<void>;
}

/** One key prefix per region. Each kind of key exists once in each region. */
const REGIONS = ['a', 'e', 'm', 't'] as const;
const LISTS = REGIONS.map((region) => `${region}/list`);
const PAIRS = REGIONS.map((region) => `${region}/skew`);
const ROWS = REGIONS.flatMap((region) => [1, 2, 3].map((row) => `${region}/row ${row}`));

function pick<Item>(items: readonly Item[], draw: Draw): Item {
  return items[draw(items.length)]!;
}

const transferMoney: TransactionKind = {
  name: 'transfer money',
  run(transaction, draw, writer) {
    const from = draw(ACCOUNTS.length);
    const to = (from + 1 + draw(ACCOUNTS.length - 1)) % ACCOUNTS.length;
    return transfer(transaction, { from: ACCOUNTS[from]!, to: ACCOUNTS[to]!, amount: 1 + draw(20) }, writer);
  },
};

const readAccounts: TransactionKind = {
  name: 'read all accounts',
  run: (transaction, _, __, context) => checkTotal(transaction, context),
};

/** Reads a list and appends to it. Of two concurrent appends, only one may commit. */
const appendToList: TransactionKind = {
  name: 'append to a list',
  async run(transaction, draw, writer) {
    // Most transactions use the same list, so that they conflict.
    const list = draw(3) === 0 ? pick(LISTS, draw) : LISTS[0]!;
    const before = await transaction.get(list);
    transaction.put(list, before === null ? writer : `${before}; ${writer}`);
  },
};

/** Inserts and deletes rows of a table. */
const changeRows: TransactionKind = {
  name: 'change rows',
  async run(transaction, draw, writer) {
    for (let i = 0; i < 2; i++) {
      const row = pick(ROWS, draw);
      if ((await transaction.get(row)) === null) transaction.put(row, writer);
      else transaction.delete(row);
    }
  },
};

const scanAll: TransactionKind = {
  name: 'scan',
  async run(transaction, draw) {
    await transaction.scan({ start: pick(['', ...REGIONS], draw), limit: 1 + draw(20) });
  },
};

/** Reads keys of all regions with pauses, while others write them. */
const readSlowly: TransactionKind = {
  name: 'read slowly',
  async run(transaction, draw, _, { simulation }) {
    for (const list of [...LISTS, ...PAIRS]) {
      await transaction.get(list);
      await simulation.sleep(draw(30));
    }
  },
};

const writeEverywhere: TransactionKind = {
  name: 'write keys of all regions',
  async run(transaction, _, writer) {
    for (const row of ROWS) transaction.put(row, writer);
    transaction.put(LISTS[0]!, `${(await transaction.get(LISTS[0]!)) ?? 'new'}; ${writer}`);
  },
};

/**
 * Reads two keys and writes one of them. Two such transactions can both commit: write skew, which snapshot isolation
 * allows.
 */
const writeOneOfTwo: TransactionKind = {
  name: 'read two keys, write one',
  async run(transaction, draw, writer, { simulation }) {
    const [first, second] = draw(2) === 0 ? [PAIRS[0]!, PAIRS[1]!] : [PAIRS[1]!, PAIRS[0]!];
    await transaction.get(first);
    await transaction.get(second);
    await simulation.sleep(draw(100));
    transaction.put(first, writer);
  },
};

/** A kind that is listed twice is drawn twice as often. */
export const ALL_KINDS: readonly TransactionKind[] = [
  transferMoney,
  transferMoney,
  readAccounts,
  appendToList,
  appendToList,
  changeRows,
  scanAll,
  readSlowly,
  writeEverywhere,
  writeOneOfTwo,
  writeOneOfTwo,
];
