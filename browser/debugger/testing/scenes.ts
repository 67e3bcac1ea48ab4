import type { ByHand } from './by-hand';

/**
 * A scenario that a user builds by hand, one decision at a time, in a free run (stores and clients without a test
 * script).
 */
export interface HandMadeScene {
  readonly name: string;
  /** The test id of the unscripted run that `typekv debug PART --stores N --clients M` starts. */
  readonly test: string;
  /** A mutant that fails in this scenario, and the property that it violates. */
  readonly mutant: { readonly id: string; readonly property: string };
  make(byHand: ByHand): Promise<void>;
}

/**
 * The scenarios. An unscripted run always starts in the same way, so a scenario can rely on which store leads first.
 */
export const SCENES: readonly HandMadeScene[] = [
  {
    name: 'figure 8 of the Raft paper: an entry of an old term is on a majority, but it is not committed',
    test: 'lab2ac/free-run-5-1',
    mutant: { id: 'lab2a/commit-earlier-terms-by-counting', property: 'commit' },
    async make(byHand) {
      // (a) Store 5 leads. Only store 3 gets its entry.
      await byHand.until({ kind: 'answer' });
      await byHand.happen('client 1 request');
      await byHand.until({ kind: 'answer' });
      await byHand.lose('store 5 → store 1');
      await byHand.fault(5, 'crash');
      // (b) Store 1 leads. It has another entry at the same index, which no other store receives.
      await byHand.elect(1);
      await byHand.fault(1, 'isolate');
      // (c) Store 5 leads again. Its old entry reaches a majority, but its new entry reaches no other store.
      await byHand.fault(5, 'restart');
      await byHand.elect(5);
      await byHand.lose('store 5 → store 3');
      for (let i = 0; i < 6; i++) await byHand.until({ kind: 'actor', actor: byHand.nameOf(5) });
      // (d) Store 1 returns, and replaces the old entry.
      await byHand.fault(5, 'isolate');
      await byHand.fault(1, 'rejoin');
      await byHand.elect(1);
      await byHand.until({ kind: 'answer' });
    },
  },
  {
    name: 'a write that is not synced is lost when all stores lose their power',
    test: 'lab2b/free-run-3-1',
    mutant: { id: 'lab2b/unsynced-batch', property: 'persisted before sent' },
    async make(byHand) {
      await byHand.until({ kind: 'answer' });
      for (const store of [1, 2, 3]) await byHand.fault(store, 'crash');
      await byHand.heal();
      await byHand.until({ kind: 'answer' });
    },
  },
  {
    name: 'a store votes, crashes, and is asked for its vote again in the same term',
    test: 'lab2b/free-run-3-1',
    mutant: { id: 'lab2b/vote-not-persisted', property: 'persisted before sent' },
    async make(byHand) {
      const { session } = byHand;
      session.go(() => 40);
      await session.settled;
      // Only store 3 hears that store 1 asks for votes in term 1. Its answer is lost.
      await byHand.elect(1, 'candidate');
      await byHand.cut(1, 2);
      await byHand.cut(3, 1);
      await byHand.until({ kind: 'actor', actor: 'store 3' });
      await byHand.until({ kind: 'actor', actor: 'store 3' });
      await byHand.fault(3, 'crash');
      await byHand.fault(3, 'restart');
      // Store 2 asks for votes in the same term.
      await byHand.elect(2, 'candidate');
      for (let i = 0; i < 3; i++) await byHand.until({ kind: 'actor', actor: 'store 3' });
    },
  },
  {
    name: 'a store is away while its region is split',
    test: 'lab3b/free-run-3-1',
    mutant: { id: 'lab3b/early-vote-forgotten', property: 'monotonic term' },
    async make(byHand) {
      await byHand.until({ kind: 'answer' });
      const away = byHand.leader === 3 ? 2 : 3;
      // The store votes for the leader of the right half. It applies the split only after its return.
      await byHand.happen(`store ${away}: vote`);
      await byHand.fault(away, 'isolate');
      await byHand.until({ kind: 'answer' });
      await byHand.heal();
      await byHand.until({ kind: 'answer' });
    },
  },
  {
    name: 'write skew: two transactions read the same keys, and each writes one of them',
    test: 'lab4c/free-run-3-2',
    mutant: { id: 'lab4a/newest-version-read', property: 'snapshot isolation' },
    async make(byHand) {
      await byHand.until({ kind: 'request' });
      // Both clients begin a transaction, and read "x".
      await byHand.happen('client 1 request');
      await byHand.happen('client 2 request');
      await byHand.until({ kind: 'request' });
      await byHand.until({ kind: 'request' });
      // Client 2 writes "y". Then client 1 reads "y" as it was when it began, and writes "x".
      await byHand.happen('client 2 request');
      await byHand.until({ kind: 'answer' });
      await byHand.happen('client 1 request');
      await byHand.until({ kind: 'answer' });
    },
  },
];
