import type { AssemblyConfig } from '#cluster/assemble-policies';
import type { Peer } from '#cluster/store/peer';
import type { StoreCluster } from '#cluster/store/testing/store-cluster';
import { type ActorState, type Cell, type RegionState, TINTS } from '#harness/report/story/story';
import { equalBytes, textOf } from '#kit/bytes';
import { MemTree } from '#kit/engines/mem-tree';
import { commandOf, decodeCommand, encodeCommand } from '#kit/store/command';
import { isInitialized } from '#kit/store/region';
import { ConfChangeType, type Entry } from '#kit/wire/raft';
import type { RaftCmdRequest, RaftCmdResponse } from '#kit/wire/raft-command';
import type { RaftMessage } from '#kit/wire/raft-server';

import type { Client, Stage } from '../stage';
import { fateOf, labelMessage } from './raft-nodes';

export interface RegionStoresOptions {
  readonly stores: number;
  /** Default: region 7 has all keys, with the peers 11, 12 and 13 on the stores 1, 2 and 3. */
  readonly config?: Partial<AssemblyConfig>;
  /** Changes how a region is drawn. Default: its version, whether it leads, its log without no-ops, and its data. */
  readonly region?: (state: RegionState, peer: Peer) => RegionState;
  /** Changes the box of a store. */
  readonly box?: (state: ActorState, storeId: number) => ActorState;
}

/** A command that a client has sent. */
export interface SentCommand {
  /** `undefined` until the store answers. */
  response: RaftCmdResponse | undefined;
}

/** Stores of the reference with replicated regions. Time passes only when the scene ticks them. */
export class RegionStores {
  /** The stores whose messages are lost. */
  readonly cutOff = new Set<number>();
  /** Chooses the messages that wait in the network until `release`. */
  holds: (message: RaftMessage) => boolean = () => false;
  private held: RaftMessage[] = [];
  /** The encoded commands that a store has refused. */
  private readonly refused: Uint8Array[] = [];
  /** The ids of the regions, in the order in which they got their tints. */
  private readonly tinted: number[] = [];

  /** @param cluster has `elect`, `tick`, `until`, `settle`, `peer`, and commands that run until they are answered */
  private constructor(
    private readonly stage: Stage,
    readonly cluster: StoreCluster,
    private readonly options: RegionStoresOptions,
  ) {
    cluster.passes = (message) => this.passes(message);
    for (let id = 1; id <= options.stores; id++) stage.machine(`Store ${id}`, () => this.box(id));
  }

  static async start(stage: Stage, options: RegionStoresOptions): Promise<RegionStores> {
    const { StoreCluster: Cluster } = stage.code.load<{ StoreCluster: typeof StoreCluster }>(
      '#cluster/store/testing/store-cluster',
    );
    return new RegionStores(stage, await Cluster.started(options.stores, options.config), options);
  }

  /** Sends a command to a store, and delivers messages until there are none. The response may come later. */
  async send({ name }: Client, storeId: number, command: RaftCmdRequest): Promise<SentCommand> {
    const sent: SentCommand = { response: undefined };
    const verb = command.requests[0]?.put === undefined ? '' : 'put ';
    const version = command.header!.regionEpoch!.version;
    this.stage.message(name, `Store ${storeId}`, `${verb}${describeCommand(command)}, version ${version}`);
    void this.cluster
      .store(storeId)
      .execute(command)
      .then(({ response }) => {
        const error = Object.entries(response.header?.error ?? {}).find(([, value]) => typeof value === 'object')?.[0];
        if (error !== undefined) this.refused.push(encodeCommand(command));
        const label = error?.replace(/^./, (first) => first.toUpperCase());
        this.stage.message(`Store ${storeId}`, name, label ?? 'ok', label === undefined ? 'ok' : 'refused');
        sent.response = response;
      });
    await this.cluster.settle();
    return sent;
  }

  /** Delivers the waiting messages that `holds` no longer chooses. */
  release(): Promise<void> {
    return this.cluster.deliver(...this.held.splice(0));
  }

  private passes(envelope: RaftMessage): boolean {
    const [from, to] = [envelope.fromPeer!.storeId, envelope.toPeer!.storeId];
    const isLost = this.cutOff.has(from) || this.cutOff.has(to);
    if (!isLost && this.holds(envelope)) {
      this.held.push(envelope);
      return false;
    }
    const { message } = envelope;
    const label = message === undefined ? 'you were removed' : labelMessage(message, describeEntry);
    this.stage.message(`Store ${from}`, `Store ${to}`, label, isLost ? 'lost' : message && fateOf(message));
    return !isLost;
  }

  private box(storeId: number): ActorState {
    const { region = (same) => same, box = (same) => same } = this.options;
    const peers = this.cluster.store(storeId).allPeers();
    const regions = peers.filter((peer) => isInitialized(peer.region)).map((peer) => region(this.region(peer), peer));
    const empty = peers.filter((peer) => !isInitialized(peer.region)).map(({ regionId }) => regionId);
    const isOff = this.cutOff.has(storeId);
    const detail = empty.length === 0 ? undefined : `region ${empty.join(', ')}: no data`;
    return box({ standing: isOff ? 'cut off' : '', isOff, detail, regions }, storeId);
  }

  private region(peer: Peer): RegionState {
    const { id, startKey, endKey, regionEpoch } = peer.region;
    const { role, applied } = peer.status();
    const [start, end] = [textOf(startKey), textOf(endKey)];
    const commands = peer.inspect().log.entries.filter(({ data }) => data.length > 0);
    const log = commands.map((entry): Cell => {
      const isRefused = this.refused.some((command) => equalBytes(command, entry.data));
      return { text: describeEntry(entry), is: entry.index > applied ? 'pending' : isRefused ? 'lost' : undefined };
    });
    if (!this.tinted.includes(id)) this.tinted.push(id);
    const facts = [{ text: `version ${regionEpoch!.version}` }, ...(role === 'leader' ? [{ text: 'leader' }] : [])];
    const data = this.data(peer.self.storeId)
      .filter(([key]) => key >= start && (end === '' || key < end))
      .map(([key, value]) => ({ text: `${key} = ${value}` }));
    return { name: `region ${id}`, start, end, tint: (this.tinted.indexOf(id) % TINTS) + 1, facts, log, data };
  }

  /** The keys and values on the disk of a store. */
  data(storeId: number): (readonly [key: string, value: string])[] {
    const tree = this.cluster.disk(storeId).batches.reduce((before, batch) => before.apply(batch), MemTree.empty());
    const pairs: [string, string][] = [];
    const cursor = tree.cursor('default');
    for (let entry = cursor.next(); entry !== undefined; entry = cursor.next())
      pairs.push([textOf(entry.key), textOf(entry.value)]);
    return pairs;
  }
}

export function describeEntry(entry: Entry): string {
  return entry.data.length === 0 ? 'no-op' : describeCommand(decodeCommand(commandOf(entry)));
}

/** One or two words: `x=1`, `split`, `add 4`. */
function describeCommand({ requests: [request], adminRequest }: RaftCmdRequest): string {
  const { split, changePeer, compactLog } = adminRequest ?? {};
  if (split !== undefined) return 'split';
  if (compactLog !== undefined) return 'compact';
  if (changePeer !== undefined)
    return `${changePeer.changeType === ConfChangeType.AddNode ? 'add' : 'remove'} ${changePeer.peer!.storeId}`;
  if (request?.put !== undefined) return `${textOf(request.put.key)}=${textOf(request.put.value)}`;
  if (request?.delete !== undefined) return `delete ${textOf(request.delete.key)}`;
  return request?.snap === undefined ? 'command' : 'read';
}
