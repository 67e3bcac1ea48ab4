/** Judges a result of `checkEpoch` with the examples and the model of the graded tests. */
import { type Call, type Clause, type Contracts, underCourseRule } from '#grader/diagnosis/contracts/contract';
import { errorName } from '#grader/diagnosis/contracts/show';
import { showList } from '#grader/diagnosis/contracts/values';
import { KINDS, comparedFields } from '#grader/parts/lab3b/tests/epoch-numbers';
import { has, keysIn } from '#grader/parts/lab3b/tests/region-model';
import { equalBytes } from '#kit/bytes';
import { encodeCommand } from '#kit/store/command';
import { describeCommand } from '#kit/store/describe-command';
import type { RegionError } from '#kit/wire/error';
import type { Region } from '#kit/wire/meta';
import type { RaftCmdRequest } from '#kit/wire/raft-command';
import type * as Epoch from '#labs/lab3b/epoch';

import { regionFields, showRegion, sideBySide } from './fields';

const REFUSES_OTHER_EPOCH: Clause = {
  broken: 'did not return EpochNotMatch for a command with the wrong epoch',
  hint: 'Which numbers of the epoch does this kind of command depend on? Does your code always compare them first?',
  exam: {
    rule: 'Data commands need the current `version`. A split or a change of peers also needs the current `confVer`.',
    harm:
      'A command from a sender with an outdated view is accepted, so it can touch keys that have moved, or undo a ' +
      'change.',
    question: 'What does it return?',
  },
};
const ACCEPTS_EPOCH: Clause = {
  broken: 'returned EpochNotMatch for a command whose epoch is valid',
  hint: 'Which numbers of the epoch does this kind of command depend on? What values does its header have?',
  exam: {
    rule:
      'Only the numbers that a command depends on must match. A change of peers, for example, does not affect data ' +
      'commands.',
    harm: 'A valid command is refused, so its client retries without need.',
    question: 'What does it return?',
  },
};
const NAMES_CURRENT_REGION: Clause = {
  broken: 'did not list the current region, and no other, in the EpochNotMatch error',
  hint: 'The sender corrects its copy of the region from this error. What does it need to find there?',
};
const REFUSES_KEY: Clause = {
  broken: 'did not return KeyNotInRegion for a key outside the region',
  hint: 'Which keys does this command have, and where exactly does the region start and end?',
  exam: {
    rule: 'Each key of a command must be in the region: from its start key up to, but not including, its end key.',
    harm:
      'The key belongs to another Raft group, so the command writes data that no reader finds, or creates ' +
      'overlapping regions.',
    question: 'What does it return?',
  },
};
const ACCEPTS_KEYS: Clause = {
  broken: 'refused a valid command',
  hint: 'Which key does your code treat as outside the region? Where exactly does the region start and end?',
  exam: {
    rule: 'A region has its start key and all keys before its end key. An empty end key means that it has no end.',
    question: 'What does it return?',
  },
};
const NAMES_KEY: Clause = {
  broken: 'returned a KeyNotInRegion error with the wrong key or the wrong region',
  hint: 'Which key of the command is outside the region? Which region did you compare it with?',
};

export const EPOCH: Contracts<typeof Epoch> = {
  checkEpoch(call, region, command) {
    const kind = KINDS.find((each) => each.command.adminRequest?.cmdType === command.adminRequest?.cmdType);
    if (kind === undefined || region.regionEpoch === undefined) return;
    const sent = command.header?.regionEpoch;
    const epoch = sent === undefined ? 'no epoch' : `version ${sent.version} and confVer ${sent.confVer}`;
    call.given(() => `It got ${showRegion(region)}, and a command with ${epoch}: ${showCommand(command)}.`);
    const isStale = comparedFields(kind).some((field) => (sent?.[field] ?? 0) !== region.regionEpoch![field]);
    const isOfVersion = command.adminRequest?.changePeer !== undefined && sent?.confVer === region.regionEpoch.confVer;
    const refuses = underCourseRule(REFUSES_OTHER_EPOCH, 'changeNeedsVersion', isOfVersion);
    call.onReturn((error) => {
      if (kind.isOptional && error === undefined) return;
      return isStale ? judgeStale(call, refuses, region, error) : judgeCurrent(call, region, command, error);
    });
  },
};

function judgeStale(call: Call, refuses: Clause, region: Region, error: RegionError | undefined): void {
  call.expect(refuses, { result: ['EpochNotMatch', showResult(error)] });
  const named = error?.epochNotMatch?.currentRegions ?? [];
  call.expect(NAMES_CURRENT_REGION, { 'region ids': [[region.id], named.map(({ id }) => id)] });
  call.expect(NAMES_CURRENT_REGION, sideBySide(regionFields(region), regionFields(named[0])));
}

function judgeCurrent(call: Call, region: Region, command: RaftCmdRequest, error: RegionError | undefined): void {
  // The error may name any key outside the region.
  const outside = keysIn(command).filter((each) => !has(region, each));
  const named = error?.keyNotInRegion?.key;
  const key = outside.find((each) => named instanceof Uint8Array && equalBytes(each, named)) ?? outside[0];
  const result = [key === undefined ? 'undefined' : 'KeyNotInRegion', showResult(error)] as const;
  call.check(error?.epochNotMatch === undefined, ACCEPTS_EPOCH, () => ({ result }));
  if (key === undefined) return call.expect(ACCEPTS_KEYS, { result });
  call.check(result[0] === result[1], REFUSES_KEY, () => ({ result, 'key in the error': [key, undefined] }));
  const { id: regionId, startKey, endKey } = region;
  call.expect(NAMES_KEY, sideBySide({ key, regionId, startKey, endKey }, { ...error?.keyNotInRegion }));
}

function showResult(error: RegionError | undefined): string {
  return error ? errorName(error) : String(error);
}

function showCommand(command: RaftCmdRequest): string {
  const parts = command.adminRequest ? [command] : command.requests.map((request) => ({ requests: [request] }));
  return showList(parts.map((part) => describeCommand(encodeCommand(part))));
}
