import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { paper } from '#grader/parts/scenarios/references';
import type { ScenarioContext } from '#harness/scenario/context';
import { equalValues } from '#harness/checkers/difference';
import { check } from '#harness/scenario/check';
import { describeStatus } from '#harness/scenario/raft/describe-status';
import type { Role } from '#kit/raft/state';
import { type Message, MessageType } from '#kit/wire/raft';
import { appendMessage, entriesOf, repeated } from '#grader/parts/scenarios/raft/fake-messages';
import { ScriptedGroup } from '#grader/parts/scenarios/raft/scripted-group';
import { NODE_SITUATIONS } from '#grader/parts/scenarios/raft/situations';

import { checkSameLog, readLog } from './read-log';
import { followsLeaderAnywhere, ignoresOldTermAnywhere } from './replication-situations';
import { groupWith, ROLES } from './roles';

const PROPERTY = 'log matching';

/** An append to node 3, and the expected result. */
interface Step {
  readonly what: string;
  /** The term of the append, which also identifies the sender: node 1 leads term 1, and node 2 leads term 2. */
  readonly term: 1 | 2;
  /** Index and term of the previous entry. */
  readonly after: readonly [number, number];
  /** The terms of its entries. */
  readonly terms: readonly number[];
  /** The match index expected in the response; `undefined` if the append must be rejected. */
  readonly matches: number | undefined;
  readonly lastIndex: number;
  /** Whether the last entry may also be gone: a follower may delete an entry as soon as it knows that it conflicts. */
  readonly mayDeleteLast?: boolean;
}

const STEPS: readonly Step[] = [
  { what: 'the first entries', term: 1, after: [0, 0], terms: [1, 1, 1], matches: 3, lastIndex: 3 },
  {
    what: 'a delayed append with only the first of them',
    term: 1,
    after: [0, 0],
    terms: [1],
    matches: 1,
    lastIndex: 3,
  },
  { what: 'a delayed append without entries', term: 1, after: [2, 1], terms: [], matches: 2, lastIndex: 3 },
  { what: 'entries after a gap', term: 1, after: [5, 1], terms: [1], matches: undefined, lastIndex: 3 },
  {
    what: 'an append without entries after a gap',
    term: 1,
    after: [4, 1],
    terms: [],
    matches: undefined,
    lastIndex: 3,
  },
  {
    what: 'an entry whose previous entry has another term in the log',
    term: 2,
    after: [3, 2],
    terms: [2],
    matches: undefined,
    lastIndex: 3,
    mayDeleteLast: true,
  },
  {
    what: 'an entry of a new leader that replaces others',
    term: 2,
    after: [1, 1],
    terms: [2],
    matches: 2,
    lastIndex: 2,
  },
  {
    what: 'one entry that is in the log, and two new ones',
    term: 2,
    after: [1, 1],
    terms: [2, 2, 2],
    matches: 4,
    lastIndex: 4,
  },
  { what: 'a delayed append with fewer of those', term: 2, after: [1, 1], terms: [2, 2], matches: 3, lastIndex: 4 },
  { what: 'entries that overlap the log', term: 2, after: [2, 2], terms: [2, 2, 2, 2], matches: 6, lastIndex: 6 },
  { what: 'the first append of this leader again', term: 2, after: [1, 1], terms: [2], matches: 2, lastIndex: 6 },
];

export const conflicts = gradedTest('lab2ab', 'conflicts', {
  title:
    'A follower accepts an append only if it has the previous entry. It deletes entries only if there is a conflict',
  points: 1,
  references: paper('section 5.3 and figure 2, AppendEntries'),
  docsAnchor: 'conflicts',
  casesAreParts: false,
  cases: () => [
    testCase('A follower needs the previous entry, and deletes only entries that conflict', receivesAppends),
    testCase('In any role, a node follows a current append and rejects an outdated one', anyRole, { each: ROLES }),
    testCase('With or without a leader or a vote, a node follows a current leader', followsLeaderAnywhere, {
      each: NODE_SITUATIONS,
      isPart: true,
    }),
    testCase('With or without a leader, an old message changes neither log nor commit', ignoresOldTermAnywhere, {
      each: NODE_SITUATIONS,
      isPart: true,
    }),
  ],
});

/** This early check needs none of the leader's functions. `conflicts` has the points for this work. */
export const handleAppendAlone = gradedTest('lab2ab', 'handle-append', {
  title: 'A follower responds to each append. An acceptance has the index up to which the logs match',
  points: 0,
  seeds: 1,
  references: paper('section 5.3 and figure 2, AppendEntries'),
  docsAnchor: 'the-followers-response',
  async run(context) {
    const group = await ScriptedGroup.start(context, { size: 3 });
    for (const step of STEPS) append(group, step);
  },
});

/** Node 3 gets `STEPS` in order. A delayed append must not shorten its log, because the leader relies on it. */
async function receivesAppends(context: ScenarioContext): Promise<void> {
  const group = await ScriptedGroup.start(context, { size: 3 });
  for (const step of STEPS) append(group, step);
  const expected = [...entriesOf([1]), ...entriesOf([2, 2, 2, 2, 2], 2, ' of 2')];
  checkSameLog(await readLog(group, 3), expected, 'The log of the follower');
}

function append(group: ScriptedGroup, step: Step): void {
  const { what, term, terms, matches, lastIndex, mayDeleteLast } = step;
  const [index, logTerm] = step.after;
  // Mark the data of entries from leader 2, so that they differ from those of leader 1. Only entry 1 is the same in
  // both logs.
  const entries = entriesOf(terms, index + 1, term === 2 ? ' of 2' : '');
  const responses = group.responsesTo(3, appendMessage({ from: term, to: 3, term }, { index, logTerm, entries }));
  const response = responses.find(({ msgType, to }) => msgType === MessageType.MsgAppendResponse && to === term);
  check(response !== undefined, 'appends', () => `${what}: expected a response of the follower, found none.`);
  check(
    response.reject === (matches === undefined),
    'appends',
    () => `${what}: expected ${printMatch(matches)}, found ${printResponse(response)}.`,
  );
  const acknowledgesTooMuch = matches !== undefined && response.index > matches;
  check(
    response.reject || response.index === matches,
    'appends',
    () => `${what}: expected ${printMatch(matches)}, found ${printResponse(response)}.`,
    () => ({ unsafe: acknowledgesTooMuch }),
  );
  const now = group.status(3).lastIndex;
  const losesEntries = matches !== undefined && now < lastIndex;
  check(
    now === lastIndex || (mayDeleteLast === true && now === lastIndex - 1),
    matches === undefined ? 'appends' : PROPERTY,
    () => `${what}: expected last index ${lastIndex} of the follower, found ${now}.`,
    () => ({ unsafe: losesEntries }),
  );
}

function printMatch(matches: number | undefined): string {
  return matches === undefined ? 'a rejection' : `a match up to ${matches}`;
}

function printResponse({ reject, index }: Message): string {
  return printMatch(reject ? undefined : index);
}

/** The response to an append of an earlier term carries the current term, so that a deposed leader steps down. */
async function anyRole(context: ScenarioContext, role: Role): Promise<void> {
  // Only a candidate can receive an append of its own term: a term has at most one leader.
  for (const ahead of role === 'candidate' ? [0, 3] : [3]) {
    const group = await groupWith(context, role, { size: 3 });
    const before = group.status(1).term;
    const term = before + ahead;
    group.step(1, appendMessage({ from: 3, to: 1, term }, { index: 0, logTerm: 0 }));
    const status = group.status(1);
    const follows = status.role === 'follower' && status.term === term && status.leader === 3;
    check(
      follows,
      ahead === 0 ? 'heartbeats' : 'terms',
      () =>
        `A ${role} in term ${before} received an append of term ${term} from node 3. ` +
        `Expected it to follow node 3, found ${describeStatus(status)}.`,
    );
    const old = appendMessage(
      { from: 2, to: 1, term: term - 1 },
      { index: 0, logTerm: 0, entries: entriesOf(repeated(term - 1, 20)) },
    );
    const tellsTerm = group.responsesTo(1, old).some((response) => response.to === 2 && response.term === term);
    const now = group.status(1);
    const isRejected = tellsTerm && equalValues(now, status);
    const obeysDeposedLeader = now.lastIndex !== status.lastIndex;
    check(
      isRejected,
      'terms',
      () =>
        `A node in term ${term} received an append of term ${term - 1}. Expected a response with its term and no ` +
        `change, found ${tellsTerm ? 'a response with its term' : 'no such response'} and ` +
        `${describeStatus(now)}.`,
      () => ({ unsafe: obeysDeposedLeader }),
    );
  }
}
