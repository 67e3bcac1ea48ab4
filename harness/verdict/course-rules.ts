/**
 * The rules of labs 1 to 4 that a paper or another system does not have. Code that breaks one can be correct there, so
 * its failure says that the rule is ours. A check names the rule with `breaksCourseRule`, and a clause of a contract
 * with its field `courseRule`.
 */
import type { Diagnosis } from './cause';

/** For each rule, the page that gives its reason under "Where we differ from the paper", and what it requires. */
export const COURSE_RULES = {
  keyLimit: ['lab1', 'a key has at most 4,096 bytes'],
  readOrWrite: ['lab1', 'a request either reads or writes'],
  quorumPeriods: ['lab2aa', 'the quorum check has fixed periods, which electionElapsed counts'],
  noCommitByAll: ['lab2ab', 'even all members together do not commit an entry of an earlier term'],
  snapshotAlone: ['lab2ac', 'a ready with a snapshot has no committed entries'],
  advanceLast: ['lab2b', 'a round calls advance after it has applied the entries'],
  storedCommit: ['lab2b', 'the commit index is stored'],
  twoWrites: ['lab2b', 'a round has at most one synced and one unsynced write, without unchanged records'],
  answerWhenKnown: ['lab2b', 'a proposal is answered exactly when the applied entries decide its outcome'],
  changeHasEffect: ['lab3a', 'a change without effect is refused'],
  waitForOldEntries: ['lab3a', 'a new leader accepts no change until it has applied all its old entries'],
  changeNeedsVersion: ['lab3b', 'a change of peers depends on the version too'],
  sortedPeers: ['lab3b', 'a change of peers sorts the peers by id'],
  leftKeepsId: ['lab3b', "the left half keeps the region's id"],
  everyLockStops: ['lab4b', 'every kind of lock stops a read'],
  latePrewriteFails: ['lab4b', 'a prewrite fails if its transaction has already committed'],
  scanLimit: ['lab4c', 'a locked key counts toward the limit, and a limit of 0 returns nothing'],
} as const satisfies Record<string, readonly [page: string, requirement: string]>;

export type CourseRule = keyof typeof COURSE_RULES;

export function isCourseRule(name: unknown): name is CourseRule {
  return typeof name === 'string' && Object.hasOwn(COURSE_RULES, name);
}

/** What the `DescribeSubject` of a check returns if the failure is about this rule. */
export function breaksCourseRule(rule: CourseRule): Diagnosis {
  return { cause: { kind: 'course rule', name: rule } };
}

/** The end of a sentence about the check or the call that has this rule. */
export function describeCourseRule(rule: CourseRule, nameOfPage: (docs: string) => string): string {
  const [page, requirement] = COURSE_RULES[rule];
  const reason = nameOfPage(`docs/${page}.md#where-we-differ-from-the-paper`);
  return `a rule of this course: ${requirement}. For the reason, read ${reason}`;
}
