/** Draws the thresholds of generated mutants, below the sizes that the tests of a part are meant to reach. */
import { EDITION } from '#grader/catalogue/course';
import { settingsOf } from '#grader/catalogue/graded-test';
import { testsOf } from '#grader/catalogue/suites';
import { PREWRITE_KEYS, RESOLVED_LOCKS, SCANNED_KEYS } from '#grader/parts/scenarios/mvcc/real-sizes';
import { MANY, PADDING } from '#harness/scenario/padding';
import { hashText } from '#harness/trace/hash';
import { raftConfigWithDefaults } from '#kit/raft/config';
import type { FamilyChange } from '#teach/mutation-operators/families';

/** Constants, and lists of the members of a group. They have a few items in every cluster. */
const SHORT_LIST = /^(?:[A-Z_]+|members(?:Of)?|others|peers|progress|group|ids|answers)$/;

/** How often a message gets lost in a long failure. */
const REPEATED_FAILURES = 200;

const { maxInflightAppends } = raftConfigWithDefaults({
  id: 1,
  members: [1],
  electionTicks: 10,
  heartbeatTicks: 1,
  random: () => 0,
});

/** The inputs that are tested with less than the largest padding of their part, by `part/function-label`. */
const SHORTER_INPUTS: readonly (readonly [name: RegExp, size: number])[] = [
  // A cluster gives no more.
  [/^lab2ab\/(?:sendAppends|updateProgress)-/, maxInflightAppends],
  [/^lab4.\/kv(?:Prewrite|Commit|BatchRollback)-/, PREWRITE_KEYS],
  [/^lab4c\/(?:kvScan|readInOnePass)-/, SCANNED_KEYS],
  [/^lab4c\/kvResolveLock-/, RESOLVED_LOCKS],
  // With more, the test or a plain solution would be too slow.
  [/^lab2b\/\w+-(?:work|results)$/, MANY],
  [/^lab2c\/(?:answerProposalsUpTo|replaceData|deleteAll)-/, MANY],
  [/^lab3c\/balanceRegion-(?:stores|\w+First)$/, 1_200],
  [/^lab3c\/(?:balanceRegion|candidates|handleRegionHeartbeat)-/, 4_200],
  [/^lab5d\/\w+-(?:messages|loop)$/, MANY],
  [/^lab6a\/\w+-(?:indexes|columns|columnIds)$/, 300],
  [/^lab6b\/backfillIndex-/, 550],
  [/^lab6c\/\w+-(?:spans|map)$/, 550],
  [/^lab6c\/(?:add|take|transactionsOf)-/, 2_750],
];

/** A number from a sixteenth to a half of the tested size, on a logarithmic scale. It depends only on the names. */
export function thresholdOf(
  part: string,
  inside: string,
  family: FamilyChange['family'],
  label: string,
): number | undefined {
  if (SHORT_LIST.test(label)) return undefined;
  const name = `${part}/${inside}-${label}`;
  const shorter = SHORTER_INPUTS.find(([pattern]) => pattern.test(name))?.[1];
  const size = family === 'giveUp' ? REPEATED_FAILURES : (shorter ?? largestPadding(part));
  const fraction = (Math.abs(hashText(`${name}-${family}`)) % 1000) / 1000;
  return Math.ceil(size / 2 ** (1 + 3 * fraction));
}

function largestPadding(name: string): number {
  const settings = testsOf({ name }, EDITION).flatMap(settingsOf);
  const amounts = settings.filter((setting) => setting.name === PADDING.name).flatMap(({ values }) => values);
  return Math.max(...(amounts.length > 0 ? amounts : PADDING.values).map(Number));
}
