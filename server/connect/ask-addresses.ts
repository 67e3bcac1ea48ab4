import { canBeSameCluster, ClusterIdentity, isIdentity, UPGRADED } from '#cluster/cluster-identity';
import { HealthService } from '#cluster/services/gen/health';
import { Unavailable } from '#kit/unavailable';
import { GetMembersRequest, type GetMembersResponse } from '#kit/wire/scheduler';
import type { StoreAddresses } from '#server/directory/cluster-record';
import { askStore } from '#server/grpc/client/ask-store';
import { SCHEDULER_SERVICE } from '#server/grpc/scheduler-service';
import type { Security } from '#server/grpc/security';

/** The timeout for connecting to an address, and for its answer, in milliseconds. */
const TIMEOUT_MS = 2_000;

/** How long the other addresses may take after the first one has named the stores, in milliseconds. */
const GRACE_MS = 1_000;

/** The result of the question to one address. */
interface AddressAnswer {
  readonly address: string;
  /** The identity of the store's cluster, or `UPGRADED`. Missing if the store has not answered. */
  readonly identity: string | undefined;
  /** Empty if there is a problem. */
  readonly stores: StoreAddresses;
  readonly problem?: string;
}

/**
 * Asks the given stores, all at once, for the addresses of the stores that they know. An address that answers too late
 * is not compared with the others. It gets no requests either, because later calls name the cluster that was found.
 *
 * @param places see `splitAddresses`
 * @param cluster learns the identity of the stores. If it knows one already, stores of other clusters are left out
 * @param signal ends the questions early
 * @throws Unavailable if no store answers, or if the stores belong to different clusters; the message names them
 */
export async function askAddresses(
  places: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
  signal?: AbortSignal,
): Promise<StoreAddresses> {
  const answers = await collectAnswers(splitAddresses(places), security, cluster.current, signal);
  const answered = answers.filter(({ identity }) => identity !== undefined);
  if (answered.some((left) => answered.some((right) => disagree(left, right))))
    throw new Unavailable(
      `the addresses belong to different clusters: ${answered.map(describe).join(', ')}. ` +
        'Name only stores of one cluster',
    );
  const found = answers.find(({ stores }) => stores.size > 0);
  if (found === undefined) throw new Unavailable(answers.map(({ problem }) => problem).join('\n'));
  for (const { identity } of answered) {
    // A concurrent search may have found the identity meanwhile.
    const problem = cluster.answered(identity!);
    if (problem !== undefined) throw new Unavailable(problem);
  }
  return found.stores;
}

/** @param places `host:port`, or several of them separated by commas, or by the spaces that PowerShell makes of them */
export function splitAddresses(places: string): string[] {
  return places.split(/[, ]+/);
}

/** The answers that arrive in time, in the order of the addresses. */
async function collectAnswers(
  addresses: readonly string[],
  security: Security | undefined,
  wanted: string | undefined,
  signal: AbortSignal | undefined,
): Promise<AddressAnswer[]> {
  const answers = new Map<string, AddressAnswer>();
  const abort = new AbortController();
  const stop = (): void => abort.abort();
  signal?.addEventListener('abort', stop);
  let timer: NodeJS.Timeout | undefined;
  await new Promise<unknown>((resolve) => {
    const asking = addresses.map(async (address) => {
      const answer = await ask(address, security, new ClusterIdentity(wanted), abort.signal);
      answers.set(address, answer);
      if (answer.stores.size > 0) timer ??= setTimeout(resolve, isIdentity(wanted) ? 0 : GRACE_MS);
    });
    void Promise.all(asking).then(resolve);
  });
  clearTimeout(timer);
  signal?.removeEventListener('abort', stop);
  stop();
  return addresses.flatMap((address) => answers.get(address) ?? []);
}

/** Never rejects. */
async function ask(
  address: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
  signal: AbortSignal,
): Promise<AddressAnswer> {
  const isNew = cluster.current === undefined;
  const [method, request] = [SCHEDULER_SERVICE['getMembers']!, GetMembersRequest.create()];
  const [members] = await Promise.allSettled([
    askStore(address, security, method, request, { cluster }, TIMEOUT_MS, signal),
    // A store without a scheduler refuses the first call without naming its cluster, but it answers this one.
    isNew && askStore(address, security, HealthService.check, { service: '' }, { cluster }, TIMEOUT_MS, signal),
  ]);
  if (members.status === 'rejected') {
    const problem = (members.reason as Error).message;
    return { address, identity: isNew ? cluster.current : undefined, stores: new Map(), problem };
  }
  const { knownStores } = members.value as GetMembersResponse;
  const known = (knownStores?.stores ?? []).filter((store) => store.address !== '');
  return {
    address,
    identity: cluster.current,
    stores: new Map(known.map((store) => [store.id, store.address])),
    ...(known.length === 0 && { problem: `the store at ${address} does not know the scheduler yet` }),
  };
}

function disagree(left: AddressAnswer, right: AddressAnswer): boolean {
  if (!canBeSameCluster(left.identity!, right.identity!)) return true;
  if (isIdentity(left.identity) && isIdentity(right.identity)) return false;
  // One of them has not learned its identity yet. But two stores of one cluster name a store in common.
  const addresses = new Set(left.stores.values());
  const others = [...right.stores.values()];
  return addresses.size > 0 && others.length > 0 && !others.some((address) => addresses.has(address));
}

function describe({ address, identity }: AddressAnswer): string {
  return `${address} to ${identity === UPGRADED ? 'a cluster of an earlier release' : `cluster ${identity}`}`;
}
