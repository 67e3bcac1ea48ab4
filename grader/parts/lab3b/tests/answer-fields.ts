/**
 * Checks the fields that every answer has, whatever the command. A wrong value does no harm at once, but misleads the
 * sender's next command.
 */
import type { FakeCallback } from '#grader/parts/scenarios/store/fake-callback';
import { check } from '#harness/scenario/check';
import { withArticle } from '#harness/verdict/with-article';
import { AdminCmdType, type AdminRequest, type AdminResponse, type RaftCmdRequest } from '#kit/wire/raft-command';

import { expectRegionInAnyOrder } from './expectations';
import type { FakeRegionPeer } from './fake-region-peer';
import type { ModelState } from './region-model';
import { leftFirst } from './split-records';

/** Checks an answer that was given without proposing an entry. It may have any term, because no caller reads that. */
export function expectAnswerOf({ region }: FakeRegionPeer, { what, last }: FakeCallback): void {
  const error = last?.response.header?.error;
  const regionId = error?.notLeader?.regionId ?? region.id;
  check(
    regionId === region.id,
    'proposing a change of peers',
    () => `${what} was answered with NotLeader. Expected the regionId ${region.id} in the error, found ${regionId}.`,
  );
}

export function expectResponseTo({ cmdType }: AdminRequest, response: AdminResponse): void {
  const [expected, found] = [cmdType, response.cmdType].map((type) => AdminCmdType[type] ?? 'none');
  check(
    response.cmdType === cmdType,
    cmdType === AdminCmdType.Split ? 'splitting' : 'changing peers',
    () =>
      `${withArticle(expected!, 'A')} command was applied. Expected a response with the cmdType ${expected}, ` +
      `found ${found}.`,
  );
}

/** Checks that an answer has the regions as they were after its entry, whatever else its round has applied. */
export function expectRegionsInAnswer(
  { adminRequest }: RaftCmdRequest,
  { what, last }: FakeCallback,
  { region, rights }: ModelState,
): void {
  const { split, changePeer } = last?.response.adminResponse ?? {};
  if (adminRequest?.changePeer !== undefined)
    expectRegionInAnyOrder(changePeer?.region, region, 'region changes', `${what}. The region in the answer`);
  if (adminRequest?.split === undefined) return;
  const halves = leftFirst(split?.regions, region);
  expectRegionInAnyOrder(halves[0], region, 'region changes', `${what}. The left half in the answer`);
  expectRegionInAnyOrder(halves[1], rights.at(-1)!, 'region changes', `${what}. The right half in the answer`);
}
