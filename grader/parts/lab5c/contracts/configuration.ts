/** The contracts of `configuration.ts`. They compare with the model that the tests use too. */
import type { Call, Clause, Contracts } from '#grader/diagnosis/contracts/contract';
import { showList } from '#grader/diagnosis/contracts/values';
import { showError } from '#grader/parts/lab2a/contracts/replication';
import { equalValues } from '#harness/checkers/difference';
import { ascending, describeConfState } from '#kit/raft/conf-state';
import { describeConfChangeV2 } from '#kit/raft/message';
import type { ConfChangeV2, ConfStateV2 } from '#kit/wire/raft';
import type * as Configuration from '#labs/lab5c/configuration';

import { configurationAfter, isJointMajority, votersOf } from '../tests/drawn-configurations';
import { confFields, nodesOf } from '../tests/joint-group';

const IS_VOTER: Clause = {
  broken: 'gave the wrong answer about whether the node votes',
  hint: 'Which groups of voters are in force in this configuration?',
};
const MEMBERS: Clause = {
  broken: 'did not return exactly the nodes that receive the log, in ascending order',
  hint: 'Which lists name such nodes, and can a node be in two of them? Does your order put 9 before 10?',
};
const NEEDS_MAJORITY: Clause = {
  broken: 'returned true, although the nodes that agreed were not a majority',
  hint: 'Could the remaining nodes decide something else at the same time, in the old or in the new configuration?',
};
const ACCEPTS_MAJORITY: Clause = {
  broken: 'returned false, although the nodes that had not disagreed were a majority',
  hint: 'Which nodes count, and of how many must they be more than half?',
};
const REFUSES_CHANGE: Clause = {
  broken: 'did not refuse an impossible change with the error `ConfChangeRefused`',
  hint: 'Which of the three kinds of change is this, and is it possible in this configuration? Who would vote then?',
};
const ACCEPTS_CHANGE: Clause = {
  broken: 'refused a possible change',
  hint: 'The page lists three reasons to refuse a change. Does one of them really hold here?',
};
const NEXT_CONFIGURATION: Clause = {
  broken: 'returned a wrong configuration',
  hint: 'Which of the three kinds of change is this? In which list does each node belong afterwards, in which order?',
};
const KEEPS_ARGUMENTS: Clause = {
  broken: 'modified its arguments',
  hint:
    'Which methods of an array change it, and which return a new one? ' +
    'Does `{ ...object }` copy an array inside it?',
};

/** Nothing is promised about other configurations. The function that has produced one has broken its own clause. */
export function isValid(confState: ConfStateV2): boolean {
  const { voters, votersOutgoing, learners, learnersNext, autoLeave } = confState;
  const isSorted = (ids: readonly number[]): boolean => ids.every((id, i) => i === 0 || id > ids[i - 1]!);
  return (
    [voters, votersOutgoing, learners, learnersNext].every(isSorted) &&
    learners.every((id) => !voters.includes(id) && !votersOutgoing.includes(id)) &&
    learnersNext.every((id) => votersOutgoing.includes(id) && !voters.includes(id)) &&
    (!autoLeave || votersOutgoing.length > 0)
  );
}

export function copyConfiguration(confState: ConfStateV2): ConfStateV2 {
  const { voters, votersOutgoing, learners, learnersNext } = confState;
  return {
    ...confFields(confState),
    voters: [...voters],
    votersOutgoing: [...votersOutgoing],
    learners: [...learners],
    learnersNext: [...learnersNext],
  };
}

export function describeConfiguration(confState: ConfStateV2): string {
  return `The configuration was "${describeConfState(confState)}".`;
}

export function describeChange(change: ConfChangeV2): string {
  return `It got "${describeConfChangeV2(change)}".`;
}

/** Compares two configurations, with a row for each field. */
export function expectConfiguration(call: Call, clause: Clause, expected: ConfStateV2, yours?: ConfStateV2): void {
  if (!yours) return call.expect(clause, { configuration: [describeConfState(expected), yours] });
  const found = confFields(yours);
  const names = Object.keys(found) as (keyof ConfStateV2)[];
  call.expect(clause, Object.fromEntries(names.map((name) => [name, [expected[name], found[name]]])));
}

/** Begins the contract of a function that only reads a configuration. @returns a copy of the configuration */
function reads(call: Call, confState: ConfStateV2, got = (): string => ''): ConfStateV2 {
  const before = copyConfiguration(confState);
  call.requires(isValid(before));
  call.given(() => `${describeConfiguration(before)} ${got()}`.trim());
  const expectKept = (): void => {
    if (!equalValues(before, confFields(confState))) expectConfiguration(call, KEEPS_ARGUMENTS, before, confState);
  };
  call.onReturn(expectKept);
  call.onThrow(expectKept);
  return before;
}

export const CONFIGURATION: Contracts<typeof Configuration> = {
  isVoter(call, confState, node) {
    const voters = votersOf(reads(call, confState, () => `It got node ${node}.`));
    call.onReturn((result) => call.expect(IS_VOTER, { result: [voters.includes(node), Boolean(result)] }));
  },

  membersOf(call, confState) {
    const members = nodesOf(reads(call, confState));
    call.onReturn((result) => call.expect(MEMBERS, { result: [members, result] }));
  },

  hasMajority(call, confState, agrees) {
    // `agrees` can be code of the solution, so the contract knows only the answers that the function asks for.
    const answers = new Map<number, boolean>();
    call.replaceArgument(agrees, (node) => {
      const answer = agrees(node);
      answers.set(node, answer);
      return answer;
    });
    const answering = (answer: boolean | undefined): number[] =>
      ascending(new Set([...votersOf(confState), ...answers.keys()])).filter((node) => answers.get(node) === answer);
    const describe = (): string =>
      `These nodes agreed: ${showList(answering(true))}. These did not: ${showList(answering(false))}.` +
      (answering(undefined).length > 0 ? ` The function did not ask about ${showList(answering(undefined))}.` : '');
    const before = reads(call, confState, describe);
    call.onReturn((result) => {
      const counted = votersOf(before).filter((node) => (answers.has(node) ? answers.get(node) : !result));
      const clause = result ? NEEDS_MAJORITY : ACCEPTS_MAJORITY;
      call.expect(clause, { result: [isJointMajority(before, counted), Boolean(result)] });
    });
  },

  changeConfiguration(call, confState, change) {
    const asked = { ...change, changes: change.changes.map((single) => ({ ...single })) };
    const expected = configurationAfter(
      reads(call, confState, () => describeChange(asked)),
      asked,
    );
    call.onReturn((result) => {
      if (expected === undefined) return call.expect(REFUSES_CHANGE, { error: ['ConfChangeRefused', 'none'] });
      expectConfiguration(call, NEXT_CONFIGURATION, expected, result);
      call.check(equalValues(asked.changes, change.changes), KEEPS_ARGUMENTS, () => ({
        change: [describeConfChangeV2(asked), describeConfChangeV2(change)],
      }));
    });
    call.onThrow((error) => {
      const code = showError(error);
      if (code === 'NotImplemented') return;
      if (expected === undefined) call.expect(REFUSES_CHANGE, { error: ['ConfChangeRefused', code] });
      else if (code === 'ConfChangeRefused') call.expect(ACCEPTS_CHANGE, { error: ['none', code] });
    });
  },
};
