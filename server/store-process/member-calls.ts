import type { AddressSource } from '#server/grpc/address-book';
import type { SchedulerGroup } from '#cluster/scheduler-group/scheduler-group';
import type { MemberCalls } from '#cluster/services/scheduler-methods';
import type { Peer } from '#kit/wire/meta';
import { GetMembersResponse, type Member } from '#kit/wire/scheduler';
import { CLUSTER_ID } from '#server/connect/scheduler-access';

/**
 * Tells clients where the scheduler is, and the id of the cluster: a client may know neither. A store that does not
 * replicate the scheduler names the `others`, without a leader. Then the client asks one of them.
 *
 * @param others the stores that may replicate the scheduler
 * @param scheme `https` if connections are encrypted
 */
export function memberCalls(
  group: Pick<SchedulerGroup, 'members'>,
  addressOf: AddressSource,
  others: readonly number[],
  scheme: 'http' | 'https' = 'http',
): MemberCalls {
  return {
    async getMembers() {
      const { peers, leader } = group.members() ?? { peers: others.map((id) => ({ id, storeId: id })), leader: 0 };
      const members = await Promise.all(peers.map((peer) => memberOf(peer, addressOf, scheme)));
      const scheduler = members.find(({ memberId }) => memberId === leader);
      return GetMembersResponse.create({
        header: { clusterId: CLUSTER_ID },
        members,
        leader: scheduler,
        etcdLeader: scheduler,
      });
    },
  };
}

async function memberOf({ id, storeId }: Peer, addressOf: AddressSource, scheme: string): Promise<Member> {
  const address = await addressOf(storeId);
  // One port is for clients and for the other members.
  const urls = address === undefined ? [] : [`${scheme}://${address}`];
  return { name: `store-${storeId}`, memberId: id, peerUrls: urls, clientUrls: urls, leaderPriority: 0 };
}
