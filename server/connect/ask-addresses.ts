import { setMaxListeners } from 'node:events';

import { type AddressProblem, type ConnectionProblem, Unreachable } from '#cluster/client/connection-problem';
import { canBeSameCluster, ClusterIdentity, isIdentity, UPGRADED } from '#cluster/cluster-identity';
import { HealthService } from '#cluster/services/gen/health';
import { Unavailable } from '#kit/unavailable';
import { GetMembersRequest, type GetMembersResponse } from '#kit/wire/scheduler';
import type { StoreAddresses } from '#server/directory/cluster-record';
import { withTimeout } from '#server/grpc/channel/deadline';
import { ASK_TIMEOUT_MS, askStore } from '#server/grpc/client/ask-store';
import { reachAny } from '#server/grpc/client/reach-any';
import { SCHEDULER_SERVICE } from '#server/grpc/scheduler-service';
import type { Security } from '#server/grpc/security';

/** How long the other addresses may take after the first one has named the stores, in milliseconds. */
const GRACE_MS = 1_000;

export const NO_STORE = 'no store can be reached';

/** The result of the question to one address. */
interface AddressAnswer {
  readonly address: string;
  /** The identity of the store's cluster, or `UPGRADED`. Missing if the store has not answered. */
  readonly identity: string | undefined;
  /** Empty if there is a problem. */
  readonly stores: StoreAddresses;
  readonly problem?: ConnectionProblem;
}

export interface AskOptions {
  /** How long addresses with a temporary problem are asked again, in milliseconds. Default: `ASK_TIMEOUT_MS`. */
  readonly timeoutMs?: number;
  /** Ends the questions early. */
  readonly signal?: AbortSignal | undefined;
}

const STARTING: ConnectionProblem = { kind: 'interrupted', reason: 'it does not know the scheduler yet' };

/**
 * Asks the given stores, all at once, for the addresses of the stores that they know. An address that answers too late
 * is not compared with the others. It gets no requests either, because later calls name the cluster that was found.
 *
 * @param places see `splitAddresses`
 * @param cluster learns the identity of the stores. If it knows one already, stores of other clusters are left out
 * @throws Unreachable if no store answers; Unavailable if the stores belong to different clusters
 */
export async function askAddresses(
  places: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
  options: AskOptions = {},
): Promise<StoreAddresses> {
  const { answers, problems } = await collectAnswers(splitAddresses(places), security, cluster.current, options);
  const answered = answers.filter(({ identity }) => identity !== undefined);
  if (answered.some((left) => answered.some((right) => disagree(left, right))))
    throw new Unavailable(
      `the addresses belong to different clusters: ${answered.map(describe).join(', ')}. ` +
        'Name only stores of one cluster',
    );
  const found = answers.find(({ stores }) => stores.size > 0);
  if (found === undefined) throw new Unreachable(NO_STORE, problems);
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
  { timeoutMs = ASK_TIMEOUT_MS, signal }: AskOptions,
): Promise<{ answers: AddressAnswer[]; problems: AddressProblem[] | undefined }> {
  const answers = new Map<string, AddressAnswer>();
  const asking = new Map<string, Promise<unknown>>();
  const abort = new AbortController();
  // Each question listens, and Node warns of more than ten listeners.
  setMaxListeners(0, abort.signal);
  const stop = (): void => abort.abort();
  signal?.addEventListener('abort', stop);
  const attempt = async (address: string): Promise<ConnectionProblem | undefined> => {
    const answer = ask(address, security, new ClusterIdentity(wanted), timeoutMs, abort.signal);
    asking.set(
      address,
      answer.then((found) => answers.set(address, found)),
    );
    return (await answer).problem;
  };
  const candidates = addresses.map((address) => ({ address, attempt: () => attempt(address) }));
  const problems = await reachAny(candidates, timeoutMs, signal);
  if (problems === undefined && !isIdentity(wanted))
    await withTimeout<unknown>(Promise.all(asking.values()), Math.min(GRACE_MS, timeoutMs / 2), undefined);
  signal?.removeEventListener('abort', stop);
  stop();
  return { answers: addresses.flatMap((address) => answers.get(address) ?? []), problems };
}

/** Never rejects. */
async function ask(
  address: string,
  security: Security | undefined,
  cluster: ClusterIdentity,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<AddressAnswer> {
  const isNew = cluster.current === undefined;
  const target = { address, security, wanted: { cluster } };
  const [members] = await Promise.all([
    askStore(target, SCHEDULER_SERVICE['getMembers']!, GetMembersRequest.create(), timeoutMs, signal),
    // A store without a scheduler refuses the first call without naming its cluster, but it answers this one.
    isNew && askStore(target, HealthService.check, { service: '' }, timeoutMs, signal),
  ]);
  if ('error' in members)
    return { address, identity: isNew ? cluster.current : undefined, stores: new Map(), problem: members.error };
  const { knownStores } = members.response as GetMembersResponse;
  const known = (knownStores?.stores ?? []).filter((store) => store.address !== '');
  return {
    address,
    identity: cluster.current,
    stores: new Map(known.map((store) => [store.id, store.address])),
    ...(known.length === 0 && { problem: STARTING }),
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
