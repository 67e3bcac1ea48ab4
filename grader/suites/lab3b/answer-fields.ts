/**
 * Checks the fields that every answer has, whatever the command. A wrong value does no harm at once, but misleads the
 * sender's next command.
 */
import type { FakeCallback } from '#grader/scenarios/store/fake-callback';
import { check } from '#harness/scenario/check';
import { AdminCmdType, type AdminRequest, type AdminResponse } from '#kit/wire/raft-command';

import type { FakeRegionPeer } from './fake-region-peer';

/**
 * Checks an answer that was given without proposing an entry.
 * @param term the peer's term when the command arrived
 */
export function expectAnswerOf({ region }: FakeRegionPeer, term: number, { what, last }: FakeCallback): void {
  const { currentTerm, error } = last?.response.header ?? {};
  if (last === undefined) return;
  check(
    currentTerm === term,
    'region changes',
    () =>
      `${what} was answered at once, by a peer in term ${term}. ` +
      `Expected this term as the currentTerm of the answer, found ${currentTerm}.`,
  );
  const regionId = error?.notLeader?.regionId ?? region.id;
  check(
    regionId === region.id,
    'region changes',
    () => `${what} was answered with NotLeader. Expected the regionId ${region.id} in the error, found ${regionId}.`,
  );
}

export function expectResponseTo({ cmdType }: AdminRequest, response: AdminResponse): void {
  const [expected, found] = [cmdType, response.cmdType].map((type) => AdminCmdType[type] ?? 'none');
  check(
    found === expected,
    cmdType === AdminCmdType.Split ? 'splitting' : 'changing peers',
    () => `A ${expected} command was applied. Expected a response with the cmdType ${expected}, found ${found}.`,
  );
}
