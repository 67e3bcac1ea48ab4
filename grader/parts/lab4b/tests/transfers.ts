/**
 * Goal: get, prewrite and commit together provide transactions with snapshot isolation. Method: clients transfer money
 * between accounts, while another client adds up all accounts at one timestamp. After a conflict, the client retries
 * its transfer.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { percolator } from '#grader/parts/scenarios/references';

import { Bank } from './bank';

const CLIENTS = 3;

export const transfers = gradedTest('lab4b', 'transfers', {
  title: 'Concurrent money transfers never change the total, and no transfer is lost',
  points: 2,
  seeds: 30,
  faults: ['slow disk'],
  coveragePoints: ['a transfer was started again', 'a read waited for a lock'],
  references: percolator('section 2.1'),
  docsAnchor: 'latches',
  async run(context) {
    const bank = await Bank.start(context);
    const clients = Array.from({ length: CLIENTS }, () => bank.transferRepeatedly());
    await context.within(5_000, 'transfers', Promise.all([...clients, bank.auditRepeatedly()]));
    await bank.checkBalances();
  },
});
