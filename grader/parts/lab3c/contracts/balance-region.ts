/** Judges a move with the model of the graded tests, and finds the first choice in which it differs. */
import type { Clause, Contracts, Values } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { describeMove } from '#grader/parts/scenarios/describe';
import { bestMove, whyForbidden } from '#grader/parts/lab3c/tests/balance-model';
import { equalValues } from '#harness/checkers/difference';
import type { Property } from '#harness/verdict/property';
import { quantity } from '#kit/quantity';
import type { BalanceInput, RegionMove } from '#kit/scheduler/balance';
import { type RegionInfo, isPending } from '#kit/scheduler/region-info';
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
/** The other clauses about impossible moves, by the property that the model names. */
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
  hint: 'Follow the expected move through your code. At which step is it ruled out, or never tried?',
  exam: {
    rule:
      'A region with `maxReplicas` peers moves if some store can take it. That store must be up, have no peer of the ' +
      'region, and not become fuller than the source.',
    harm: 'The stores stay unbalanced, so one fills up while others have room.',
  },
};
const CHOOSES_SOURCE: Clause = {
  broken: 'did not choose the fullest possible source',
  hint: 'The expected source is fuller. Why does your code skip it?',
};
const CHOOSES_REGION: Clause = {
  broken: 'chose the wrong region among the regions of the source store',
  hint: 'Both regions can leave this store. What is the role of each peer there?',
};
const CHOOSES_TARGET: Clause = {
  broken: 'did not choose the emptiest possible target',
  hint: 'The expected target is emptier. Why does your code skip it?',
};

export const BALANCE_REGION: Contracts<typeof BalanceRegion> = {
  balanceRegion(call, input) {
    const before = { ...input, stores: input.stores.map((store) => ({ ...store })), regions: [...input.regions] };
    call.onReturn((move) => {
      const forbidden = move && whyForbidden(before, move);
      const best = bestMove(before, move, forbidden ? [] : call.overlooked);
      const moves = [best, move].filter((each): each is RegionMove => Boolean(each));
      call.given(() => describeInvolved(before, moves));
      call.check(equalValues(before, input), KEEPS_INPUT, () => ({ input: ['unchanged', 'changed'] }));
      const values = (): Values => ({
        regionId: [best?.regionId, move?.regionId],
        fromStore: [best?.fromStore, move?.fromStore],
        toStore: [best?.toStore, move?.toStore],
      });
      if (!move) return call.check(!best, FINDS_MOVE, () => ({ move: [describeMove(best), 'no move'] }));
      if (forbidden) return call.check(false, FORBIDDEN[forbidden.property] ?? USES_POSSIBLE_STORES, values);
      call.check(move.fromStore === best?.fromStore, CHOOSES_SOURCE, values);
      call.check(move.regionId === best?.regionId, CHOOSES_REGION, values);
      call.check(move.toStore === best?.toStore, CHOOSES_TARGET, values);
    });
  },
};

/** Describes only the stores and regions of these moves, because an input can have thousands. */
function describeInvolved({ stores, regions, maxReplicas }: BalanceInput, moves: readonly RegionMove[]): string {
  const sizes = stores
    .filter(({ id }) => moves.some(({ fromStore, toStore }) => id === fromStore || id === toStore))
    .map(({ id, size, isUp }) => `store ${id} has ${quantity(size, 'byte')}${isUp ? '' : ' and is not up'}`);
  const moved = regions.filter(({ region }) => moves.some(({ regionId }) => regionId === region.id));
  return [`In the input, ${[`maxReplicas is ${maxReplicas}`, ...sizes].join(', ')}.`, ...moved.map(describePeers)].join(
    ' ',
  );
}

function describePeers(info: RegionInfo): string {
  const { region, leader, approximateSize } = info;
  const stores = region.peers.map(
    ({ id, storeId }) => `${storeId}${id === leader.id ? ' (leader)' : ''}${isPending(info, id) ? ' (pending)' : ''}`,
  );
  return `Region ${region.id} has ${quantity(approximateSize, 'byte')}, on stores ${showList(stores)}.`;
}
