/**
 * Goal: the roles of a region's peers and the configuration of its Raft group say the same. Method: random changes,
 * compared with part 5c.
 */
import * as fc from 'fast-check';

import { changeConfiguration } from '#labs/lab5c/configuration';
import { newConfState } from '#kit/raft/conf-state';
import { unknownRegion } from '#kit/store/region';
import { confStateOf, isJoint, withChangedRoles } from '#kit/store/roles';
import { PeerRole, type Region } from '#kit/wire/meta';
import { ConfChangeTransition, ConfChangeType, type ConfStateV2 } from '#kit/wire/raft';
import type { ChangePeerRequest } from '#kit/wire/raft-command';

const VOTERS = [1, 2, 10].map((id) => ({ id, storeId: id }));
const REGION: Region = { ...unknownRegion(1, { version: 1, confVer: 1 }), peers: VOTERS };

const v2Of = (region: Region): ConfStateV2 => {
  const { nodes, v2 } = confStateOf(region);
  return v2 ?? newConfState(nodes);
};

const change = fc.record({
  changeType: fc.constantFrom(ConfChangeType.AddNode, ConfChangeType.AddLearnerNode),
  peer: fc.integer({ min: 1, max: 12 }).map((id) => ({ id, storeId: id })),
});
const changes = fc.uniqueArray(change, { minLength: 1, maxLength: 3, selector: ({ peer }) => peer.id });

/** The configuration after the change, according to lab5c. `undefined` if it would have no voter. */
function expectedAfter(region: Region, request: readonly ChangePeerRequest[]): ConfStateV2 | undefined {
  const singles = request.map(({ changeType, peer }) => ({ changeType, nodeId: peer!.id }));
  try {
    return changeConfiguration(v2Of(region), {
      transition: ConfChangeTransition.Auto,
      changes: singles,
      context: new Uint8Array(0),
    });
  } catch {
    return undefined;
  }
}

test('after any changes of roles, the region has the configuration that part 5c computes', async () => {
  const run = (requests: ChangePeerRequest[][]): void => {
    let region = REGION;
    const apply = (request: ChangePeerRequest[]): void => {
      const expected = expectedAfter(region, request);
      const next = withChangedRoles(region, { changes: request });
      // Skip the requests that a store refuses: those that leave no voter, and those that change several learners but
      // no voter.
      if (expected === undefined || (request.length > 1 && !isJoint(next))) return;
      expect(v2Of(next)).toEqual(expected);
      expect(next.regionEpoch).toEqual({ version: 1, confVer: region.regionEpoch!.confVer + 1 });
      region = next;
    };
    for (const request of requests) {
      if (isJoint(region)) apply([]);
      apply(request);
    }
  };
  await fc.assert(fc.property(fc.array(changes, { maxLength: 6 }), run), { numRuns: 300 });
});

test('a region without learners has a record like before there were roles', () => {
  const learner = { changeType: ConfChangeType.AddLearnerNode, peer: { id: 11, storeId: 3 } };
  const voter = { ...learner, changeType: ConfChangeType.AddNode };
  const withLearner = withChangedRoles(REGION, { changes: [learner] });
  expect(withLearner.peers.at(-1)).toStrictEqual({ id: 11, storeId: 3, role: PeerRole.Learner });
  expect(withChangedRoles(withLearner, { changes: [voter] }).peers.at(-1)).toStrictEqual({ id: 11, storeId: 3 });
});
