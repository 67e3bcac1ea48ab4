import type { AddressSource } from '#server/grpc/address-book';
import type { SchedulerGroup } from '#cluster/scheduler-group/scheduler-group';
import type { MemberCalls } from '#cluster/services/scheduler-methods';
import type { Peer } from '#kit/wire/meta';
import { GetMembersResponse, type Member } from '#kit/wire/scheduler';
import { CLUSTER_ID } from '#server/connect/scheduler-access';

/**
 * Implements `GetMembers`, which tells a client the cluster's id and where the scheduler is. A store that does not
 * replicate the scheduler returns `others` without a leader, and the client asks one of them.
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
  // Clients and other members use the same port.
  const urls = address === undefined ? [] : [`${scheme}://${address}`];
  return { name: `store-${storeId}`, memberId: id, peerUrls: urls, clientUrls: urls, leaderPriority: 0 };
}
