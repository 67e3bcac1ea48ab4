/**
 * The ready-made groups: the solution's Raft nodes and stores, in the hosts that the graded tests use, and with the
 * same invariants. Each node gets further methods, which take and return texts.
 */
import type { RaftNode } from '#cluster/raft-node';
import { TICK_MS } from '#grader/parts/scenarios/raft/simulation-run';
import { rawStore } from '#grader/parts/scenarios/store/raw-store';
import { checkDone, valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';
import type { ScenarioContext } from '#harness/scenario/context';
import type { RaftHost } from '#harness/scenario/raft/raft-host';
import { SimulatedRaftGroup } from '#harness/scenario/raft/simulated-raft-group';
import type { SimulatedCalls } from '#harness/scenario/store/simulated-calls';
import { type KvStoreService, StoreGroup } from '#harness/scenario/store/store-group';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { bytesOf, textOf } from '#kit/bytes';
import { partsLoadedBy } from '#kit/parts';
import type { RegionError } from '#kit/wire/error';
import type { Context } from '#kit/wire/kvrpc';
import type { RaftService, Refusal, StoreService } from '#grader/lab/api';
import { misuse, requireKeys, requireText, requireThat } from '#grader/lab/arguments';

export interface ReadyMade<Host = never> {
  /** A node is called by this word and its number. */
  readonly noun: string;
  readonly nodes: readonly SimulatedNode<unknown>[];
  /** The service that a test sees, for the host of an incarnation. */
  serviceOn(host: Host, id: number): object;
  /** The Raft node of a host. Default: the hosts have none. */
  raftOf?(host: Host): RaftNode;
  /** One line per node. */
  describe(): string;
}

/** Whether a test of `part` runs the code of the part `needed`. */
function loads(part: string, needed: string): boolean {
  return partsLoadedBy([{ name: part }]).some(({ name }) => name === needed);
}

function requirePart(part: string, needed: string, what: string): void {
  if (!loads(part, needed)) throw misuse(`${what} needs ${needed}, but a test of ${part} does not load it`);
}

export function raftNodes(context: ScenarioContext, part: string, count: number): ReadyMade<RaftHost> {
  requirePart(part, 'lab2aa', 'raftNodes');
  const group = new SimulatedRaftGroup(context, {
    nodes: count,
    mode: loads(part, 'lab2ac') ? 'ready' : 'messages',
    config: { electionTicks: 10, heartbeatTicks: 2, replicates: loads(part, 'lab2ab') },
    tickMs: TICK_MS,
    diskMs: () => 0,
    invariants: [],
  });
  const serviceOn = (host: RaftHost, id: number): RaftService => ({
    propose(text) {
      requirePart(part, 'lab2ab', 'propose');
      requireText('the argument of propose', text);
      return host.propose(bytesOf(text)) ?? { refused: 'not leader' };
    },
    status: () => host.driver.status,
    applied() {
      requirePart(part, 'lab2ac', 'applied');
      return group.disk(id).applied.flatMap(({ data }) => (data.length === 0 ? [] : textOf(data)));
    },
  });
  const raftOf = (host: RaftHost): RaftNode => host.driver.node;
  return { noun: 'node', nodes: group.stores, serviceOn, raftOf, describe: () => group.describe() };
}

export function stores(context: ScenarioContext, part: string, count: number): ReadyMade<KvStoreService> {
  requirePart(part, 'lab2b', 'stores');
  const group = new StoreGroup(context, { stores: count, config: { compacts: loads(part, 'lab2c') } });
  const { id: regionId, regionEpoch, peers } = group.regions[0]!;
  const raftOf = ({ store }: KvStoreService): RaftNode => store.peer(regionId)!.raft;
  const serviceOn = (host: KvStoreService, id: number): object => ({
    ...textRequests(host, { regionId, regionEpoch, peer: peers.find(({ storeId }) => storeId === id), term: 0 }),
    status: () => raftOf(host).status(),
  });
  return { noun: 'store', nodes: group.stores, serviceOn, raftOf, describe: () => group.describe() };
}

export function standaloneStore(context: ScenarioContext, part: string): ReadyMade<RawCalls> {
  requirePart(part, 'lab1', 'standaloneStore');
  return { noun: 'store', nodes: [rawStore(context)], serviceOn: (host) => textRequests(host), describe: () => '' };
}

type RawCalls = Pick<SimulatedCalls, 'rawGet' | 'rawPut' | 'rawDelete'>;

/** @param context the region and the peer to which the requests go. A standalone store has none */
function textRequests(host: RawCalls, context?: Context): Omit<StoreService, 'status'> {
  const place = (request: { readonly key: string }, ...otherKeys: string[]) => {
    requireKeys('the request', request, ['key', ...otherKeys]);
    requireText('key', request.key);
    return { context, cf: '', key: bytesOf(request.key) };
  };
  return {
    get: (request) =>
      answer('get', host.rawGet(place(request)), (response) => {
        const value = valueIn(response, 'get');
        // A wrong solution may return any bytes, so invalid UTF-8 is no error here.
        return value === undefined ? null : textOf(value);
      }),
    put(request) {
      const where = place(request, 'value');
      requireThat(typeof request.value === 'string', 'value', 'a text', request.value);
      return answer('put', host.rawPut({ ...where, value: bytesOf(request.value) }), () => 'ok' as const);
    },
    delete: (request) => answer('delete', host.rawDelete(place(request)), () => 'ok' as const),
  };
}

async function answer<Response extends { readonly error: string; readonly regionError?: RegionError }, Result>(
  method: string,
  pending: Promise<Response | 'unknown'>,
  read: (response: Response) => Result,
): Promise<Result | Refusal> {
  const response = await pending;
  // The store does not know the outcome. `NO_ANSWER` means the same, so we let the client's timeout expire.
  if (response === 'unknown') return new Promise(() => undefined);
  // An error can be correct, for example if the key is too large. A solution may also return no response at all.
  if (response?.error) return { refused: response.error };
  checkDone(response, method);
  const { regionError } = response;
  if (regionError === undefined) return read(response);
  if (regionError.notLeader !== undefined) return { refused: 'not leader' };
  return { refused: regionError.staleCommand === undefined ? regionError.message : 'stale command' };
}
