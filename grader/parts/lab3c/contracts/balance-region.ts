/** Judges a move with the checks of the graded tests, which find the first choice that is wrong. */
import type { Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { describeMove } from '#grader/parts/scenarios/describe';
import { type Objection, describeInvolved, objectionTo, whyForbidden } from '#grader/parts/lab3c/tests/move-checks';
import { equalValues } from '#harness/checkers/difference';
import { capitalized } from '#harness/report/story/from-trace/wording';
import type { Property } from '#harness/verdict/property';
import type { RegionMove } from '#kit/scheduler/balance';
import type * as BalanceRegion from '#labs/lab3c/balance-region';

const KEEPS_INPUT: Clause = {
  broken: 'modified its input',
  hint:
    'The scheduler still uses these lists and stores. Which of your steps changes an array or object instead of ' +
    'copying it?',
};
const USES_POSSIBLE_STORES: Clause = {
  broken: 'chose an invalid source store or an invalid target store',
  hint: 'Which stores can give up a peer of this region, and which stores can take one?',
  exam: {
    rule: 'Both stores must be up. The source must have a peer of the region, and the target must have none.',
  },
};
/** The other clauses about impossible moves, by the property that `whyForbidden` names. */
const FORBIDDEN: Readonly<Partial<Record<Property, Clause>>> = {
  replicas: {
    broken: 'moved a region that does not have exactly `maxReplicas` peers',
    hint: 'What is the scheduler still doing with a region that has more or fewer peers?',
    exam: {
      rule: 'Only a region with exactly `maxReplicas` peers moves. Any other one is being moved or repaired.',
      harm: 'Two operations interfere, and the region can end with too few replicas, or too many.',
    },
  },
  tolerance: {
    broken: 'chose a move that makes the target fuller than the source',
    hint: 'How full are both stores after this move? What would the next move be?',
    exam: {
      rule: 'A move must not make the target fuller than the source.',
      harm: 'The next move undoes it, so the region is copied back and forth forever.',
    },
  },
};
const FINDS_MOVE: Clause = {
  broken: 'returned no move, although a move is possible',
  hint: 'Follow the possible move through your code. At which step is it ruled out, or never tried?',
  exam: {
    rule:
      'A region with `maxReplicas` peers moves if some store can take it. That store must be up, have no peer of the ' +
      'region, and not become fuller than the source.',
    harm: 'The stores stay unbalanced, so one fills up while others have room.',
  },
};
const CHOOSES_SOURCE: Clause = {
  broken: 'did not choose the fullest possible source',
  hint: 'The other source is fuller. Why does your code skip it?',
};
const CHOOSES_REGION: Clause = {
  broken: 'chose the wrong region among the regions of the source store',
  hint: 'Both regions can leave this store. What is the role of each peer there?',
};
const CHOOSES_TARGET: Clause = {
  broken: 'did not choose the emptiest possible target',
  hint: 'The other target is emptier. Why does your code skip it?',
};

const PASSED_OVER: Readonly<Record<Objection['choice'], (move: RegionMove | undefined) => readonly [Clause, Values]>> =
  {
    'no move': () => [FINDS_MOVE, { move: ['a move', 'no move'] }],
    source: (move) => [CHOOSES_SOURCE, { fromStore: ['a fuller store', move!.fromStore] }],
    region: (move) => [CHOOSES_REGION, { regionId: ['a region whose peer moves earlier', move!.regionId] }],
    target: (move) => [CHOOSES_TARGET, { toStore: ['an emptier store', move!.toStore] }],
  };

export const BALANCE_REGION: Contracts<typeof BalanceRegion> = {
  balanceRegion(call, input) {
    const before = { ...input, stores: input.stores.map((store) => ({ ...store })), regions: [...input.regions] };
    call.onReturn((result) => {
      const move = result || undefined;
      call.given(() => describeInvolved(before, move ? [move] : []));
      call.check(equalValues(before, input), KEEPS_INPUT, () => ({ input: ['unchanged', 'changed'] }));

      const forbidden = move && whyForbidden(before, move);
      if (forbidden) {
        call.given(() => `${describeInvolved(before, [move])} The move is not allowed, because ${forbidden.why}.`);
        const clause = FORBIDDEN[forbidden.property] ?? USES_POSSIBLE_STORES;
        return call.check(false, clause, () => ({ move: ['not this one', describeMove(move)] }));
      }

      const objection = objectionTo(before, move, call.overlooked);
      if (objection === undefined) return;
      call.given(() => `${objection.involved} ${capitalized(objection.why)}.`);
      const [clause, values] = PASSED_OVER[objection.choice](move);
      call.check(false, clause, () => values);
    });
  },
};
