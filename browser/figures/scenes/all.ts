import type { Scene } from '#browser/figures/scene';

import { absentStore } from './absent-store';
import { balance } from './balance';
import { conflict } from './conflict';
import { deadClient } from './dead-client';
import { figure8 } from './figure-8';
import { batching } from './lab5/batching';
import { disruptiveMember } from './lab5/disruptive-member';
import { jointChange } from './lab5/joint-change';
import { readIndex } from './lab5/read-index';
import { indexEntry } from './lab6/index-entry';
import { indexStates } from './lab6/index-states';
import { resolvedTimestamp } from './lab6/resolved-timestamp';
import { leftoverLock } from './lab7/leftover-lock';
import { repeatedRequest } from './lab7/repeated-request';
import { tornWrite } from './lab7/torn-write';
import { leaderDies } from './leader-dies';
import { logRepair } from './log-repair';
import { lostWrite } from './lost-write';
import { members } from './members';
import { snapshot } from './snapshot';
import { splitVotes } from './split-votes';
import { staleRead } from './stale-read';
import { versions } from './versions';

/** The figures of the pages, by their names. */
export const SCENES: readonly Scene[] = [
  leaderDies,
  splitVotes,
  logRepair,
  figure8,
  lostWrite,
  snapshot,
  members,
  absentStore,
  balance,
  conflict,
  deadClient,
  staleRead,
  versions,
  disruptiveMember,
  readIndex,
  jointChange,
  batching,
  indexEntry,
  indexStates,
  resolvedTimestamp,
  tornWrite,
  repeatedRequest,
  leftoverLock,
];
