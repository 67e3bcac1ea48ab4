import type { GradedTest } from '#grader/catalogue/graded-test';

import { applyingChanges } from './applying-changes';
import { applyingSplits } from './applying-splits';
import { earlyRightHalf } from './early-right-half';
import { epochNumbers } from './epoch-numbers';
import { groupOfTwo } from './group-of-two';
import { keysInRegion } from './keys-in-region';
import { ownRemoval } from './own-removal';
import { proposingChanges } from './proposing-changes';
import { proposingSplits } from './proposing-splits';
import { randomCommands } from './random-commands';
import { leadershipMoves } from './leadership-moves';
import { removedRightHalf } from './removed-right-half';
import { awayDuringSplits, sleepsThroughRemoval } from './returning-stores';
import { splitsBySize } from './splits-by-size';
import { everything, movingPeers, splitting } from './simulations';
import { staleWhenApplied } from './stale-when-applied';
import { transferring } from './transferring';

export const tests: readonly GradedTest[] = [
  // Validation of commands.
  epochNumbers,
  keysInRegion,
  // Leadership transfers and changes of peers.
  transferring,
  proposingChanges,
  groupOfTwo,
  applyingChanges,
  ownRemoval,
  // Splits.
  proposingSplits,
  applyingSplits,
  earlyRightHalf,
  removedRightHalf,
  // All kinds of commands together.
  staleWhenApplied,
  randomCommands,
  // Real stores, first without and then with faults.
  leadershipMoves,
  splitsBySize,
  sleepsThroughRemoval,
  awayDuringSplits,
  movingPeers,
  splitting,
  everything,
];
