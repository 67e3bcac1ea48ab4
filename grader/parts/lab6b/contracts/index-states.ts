/** The functions of lab6b that only compute a result. Each is compared with the model of its test. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showValue } from '#grader/diagnosis/contracts/values';
import { entriesOf, isSameEntry } from '#grader/parts/lab6a/contracts/known-entries';
import { printKey, printRow } from '#grader/parts/lab6a/tests/print-values';
import type { KeyValue } from '#kit/engine';
import type { StoredRow } from '#kit/sql/row-change';
import type * as IndexStates from '#labs/lab6b/index-states';
import type * as NodesBehind from '#labs/lab6b/nodes-behind';

import { type WrongChange, findWrongChange } from '../tests/entry-changes';
import { ADDED, DROPPED, type Step } from '../tests/order-of-states';
import { expectedNodes } from '../tests/waiting-for-nodes';

const TAKES_ONE_STEP: Clause = {
  broken: 'did not return the next state',
  hint:
    'One node is in the state that you got, and another is in the one that you return. ' +
    'Can both write the same row?',
};

const ENTRY_CLAUSES: Readonly<Record<WrongChange['rule'], Clause>> = {
  'no other entry': {
    broken: 'left an entry in the index that belongs to no row',
    hint:
      'Another node may have written the entry of the old row. Who deletes it? ' +
      'When are two entries really the same?',
  },
  'whole entry': {
    broken: 'returned an entry to delete that differs from the result of `entryOf`',
    hint: 'In a unique index, the key can belong to another row. How does the server find that out?',
  },
  'not too early': {
    broken: 'wrote an entry although the index is delete-only',
    hint: 'Another node does not know this index yet, and deletes the row. What becomes of your entry?',
  },
  'new entry': {
    broken: 'did not write the entry of the new row',
    hint: 'The backfill may have passed this row already. Who else could write its entry, with its present handle?',
  },
};

const FINDS_BEHIND: Clause = {
  broken: 'left out a node that can still write the table with an older definition',
  hint: 'With which version do the open transactions of this node write the table? Until when can its commits arrive?',
};

const WAITS_FOR_NO_OTHER: Clause = {
  broken: 'returned a node that cannot write the table with an older definition',
  hint: 'This wait is safe, but needless. Which version has last changed this table? When has the last commit arrived?',
};

export const INDEX_STATES: Contracts<typeof IndexStates> = {
  stateAfter: (call, state) => checkState(call, ADDED, state),
  stateBefore: (call, state) => checkState(call, DROPPED, state),
  entryChange(call, table, index, change) {
    const { state, isUnique, columns } = index;
    const show = (stored: StoredRow | undefined): string =>
      stored ? `${printRow(columns.map((id) => stored.row[id]))} with the handle ${printKey(stored.handle)}` : 'no row';
    call.requires(state !== 'public');
    call.given(
      () =>
        `The index is ${state}${isUnique ? ' and unique' : ''}. ` +
        `The write turns ${show(change.old)} into ${show(change.next)}.`,
    );
    call.onReturn(({ deleted, added }) => {
      const { old, next } = entriesOf(call, table, index, change);
      if ((deleted && old?.isKnown === false) || (added && next?.isKnown === false)) return;
      const name = (entry: KeyValue | undefined): string => {
        if (entry === undefined) return 'nothing';
        if (isSameEntry(old, entry)) return 'the old entry';
        return isSameEntry(next, entry) ? 'the new entry' : 'an entry of neither row';
      };
      for (const hasEntry of old === undefined ? [false] : [true, false]) {
        const wrong = findWrongChange({ state, isUnique, hasEntry, old, next }, { deleted, added });
        if (wrong === undefined) continue;
        const yours = `deletes ${name(deleted)}, adds ${name(added)}`;
        call.check(false, ENTRY_CLAUSES[wrong.rule], () => ({ effect: [wrong.expected, yours] }));
      }
    });
  },
};

function checkState(call: Call, steps: readonly Step[], state: string): void {
  const [from, ...allowed] = steps.find(([first]) => first === state) ?? [];
  call.requires(from !== undefined);
  call.given(() => `It got the state ${state}.`);
  call.onReturn((yours) => {
    const holds = allowed.some((each) => each === yours);
    call.check(holds, TAKES_ONE_STEP, () => ({ result: [allowed.map(String).join(' or '), String(yours)] }));
  });
}

export const NODES_BEHIND: Contracts<typeof NodesBehind> = {
  nodesBehind(call, table, leases, times) {
    const expected = new Set(expectedNodes(table, leases, times));
    call.onReturn((result) => {
      const [node] = expected.symmetricDifference(new Set(result.map((lease) => lease.node)));
      if (node === undefined) return;
      const lease = leases.find((each) => each.node === node)!;
      call.given(
        () =>
          `Table ${table.id} has version ${table.version}, and it got ${showValue(times)}. This lease has version ` +
          `${lease.version}, expiresAtMs ${lease.expiresAtMs}, and older[${table.id}] ${lease.older[table.id]}.`,
      );
      const clause = expected.has(node) ? FINDS_BEHIND : WAITS_FOR_NO_OTHER;
      call.expect(clause, { [`returns node ${node}`]: [expected.has(node), !expected.has(node)] });
    });
  },
};
