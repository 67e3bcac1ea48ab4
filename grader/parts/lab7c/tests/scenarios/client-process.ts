/** One life of a client: the host that the solution gets, and the faults that hit its requests. */
import { check } from '#harness/scenario/check';
import { actorName, clientAddress } from '#harness/simulation/address';
import { Incarnation } from '#harness/simulation/incarnation';
import { copyMessage } from '#harness/simulation/network/copy-message';
import type { SimulatedClient } from '#harness/simulation/simulated-client';
import { SimulatedClock } from '#harness/simulation/simulated-clock';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { SimulatedRuntime } from '#harness/simulation/simulated-runtime';
import { RunningHash } from '#harness/trace/hash';
import { printRequest } from '#harness/trace/print-request';
import { type ClientHost, type Method, REQUEST_TIMEOUT_MS, type Reply } from '#kit/design/transaction-client';
import { composeTimestamp } from '#kit/timestamp';
import type { TsoResponse } from '#kit/wire/scheduler';

import { type AnyRequest, checkRequest, keysOfRequest } from './check-request';
import type { CommitCluster, NodeService } from './commit-cluster';
import { type RegionStart, regionWith } from './model-store';

/** What happens to a request. Each is the end of a sentence for the report. */
export type Fate =
  | 'is delayed by 90 ms'
  | 'is lost'
  | 'is refused'
  | 'is executed, but its answer is lost'
  | 'arrives after its timeout'
  | 'is not sent: the client crashes'
  | 'is sent, and the client crashes'
  | 'is held for 6 s, because the client is paused'
  | 'meets a split of all regions';

export const SPLIT = 'meets a split of all regions';
export const PAUSE_MS = 6000;
const SPLIT_KEYS = ['b', 'd', 'f'];

/** Decides the fate of the solution's request with this number, counted from 1. `to` is the id of the node. */
export type Fates = (number: number, to: number) => Fate | undefined;

/** Only the request with this number has the fate. */
export function at(target: number, fate: Fate): Fates {
  return (number) => (number === target ? fate : undefined);
}

export class ClientProcess {
  readonly host: ClientHost;
  readonly crashed: Promise<undefined>;
  /** Sends the requests that arrive after their timeout. */
  readonly late: (() => Promise<unknown>)[] = [];
  private fates: readonly Fates[] = [];
  private requests = 0;
  private regions: readonly RegionStart[];
  private readonly incarnation: Incarnation;

  constructor(
    private readonly cluster: CommitCluster,
    private readonly client: SimulatedClient,
  ) {
    const { simulation } = cluster.context;
    this.regions = cluster.store.regions;
    this.incarnation = new Incarnation(simulation, { actor: client.actor, crash: () => this.end(), delayMs: () => 0 });
    this.crashed = new Promise((resolve) => this.incarnation.onCrash(() => resolve(undefined)));
    let draws = simulation.events;
    const clock = new SimulatedClock(simulation);
    this.host = Object.freeze<ClientHost>({
      runtime: new SimulatedRuntime(this.incarnation, clock, clientAddress(client.id), () => ++draws).facade(),
      timestamp: () => this.incarnation.call(async () => timestampOf(await this.request(cluster.oracle, 'tso', {}))),
      regionOf: (key) => regionWith(this.regions, key),
      send: (region, method, request) => this.incarnation.call(() => this.send(region, method, request)) as never,
    });
  }

  get isAlive(): boolean {
    return this.incarnation.alive;
  }

  /** Counts the requests from 1 again. One request can meet a split and suffer one other fate. */
  inject(...fates: readonly Fates[]): void {
    this.fates = fates;
    this.requests = 0;
  }

  end(): void {
    this.incarnation.die();
  }

  private async send(region: number, method: Method, given: AnyRequest): Promise<Reply<unknown>> {
    const { cluster } = this;
    const request = copyMessage(given, new RunningHash());
    const entry = checkRequest(cluster.ledger, method, request);
    const isCached = this.regions.some(({ id }) => id === region);
    const isReplaced = Number.isInteger(region) && region >= 1 && this.regions.some(({ id }) => id > region);
    check(
      isCached ? keysOfRequest(request).every((key) => regionWith(this.regions, key) === region) : isReplaced,
      'valid requests',
      () => `Not all keys belong to region ${region}: ${printRequest({ name: method, method, request })}.`,
    );
    const isCommit = method === 'kvCommit';
    if (isCommit) entry.unansweredCommits++;
    const reply = await this.request(cluster.storeOf(region), method, { ...request, region });
    if (isCommit && reply.kind !== 'unknown') entry.unansweredCommits--;
    if (reply.kind !== 'answered' || !('regionError' in (reply.response as object))) return reply;
    cluster.context.cover('a request met a split');
    this.regions = cluster.store.regions;
    return { kind: 'refused' };
  }

  private async request(node: SimulatedNode<NodeService>, method: string, request: object): Promise<Reply<unknown>> {
    const { cluster, client } = this;
    const { simulation } = cluster.context;
    cluster.requests++;
    const name = method === 'tso' ? 'timestamp' : method;
    const ask = (more = {}) => client.ask(node, name, method, { ...request, ...more } as never, REQUEST_TIMEOUT_MS);
    const number = ++this.requests;
    const fates = this.fates.flatMap((fateOf) => fateOf(number, node.id) ?? []);
    for (const fate of fates) {
      const what = `${client.actor}'s request \`${printRequest({ name, method, request })}\` ${fate}`;
      cluster.context.recordRequestFault(
        clientAddress(client.id),
        `${name} from ${client.actor} to ${actorName(node.id)} ${fate}`,
      );
      simulation.note(client.actor, 'call', () => ({ what, isSentence: true }));
    }
    if (fates.includes(SPLIT)) for (const key of SPLIT_KEYS) cluster.store.split(key);
    const reply = await this.suffer(
      fates.find((fate) => fate !== SPLIT),
      ask,
    );
    return new Promise((resolve) => this.incarnation.deliver(() => resolve(reply)));
  }

  private async suffer(
    fate: Exclude<Fate, typeof SPLIT> | undefined,
    ask: (more?: object) => Promise<Reply<unknown>>,
  ): Promise<Reply<unknown>> {
    const { simulation } = this.cluster.context;
    switch (fate) {
      case undefined:
        return ask();
      case 'is delayed by 90 ms':
        return simulation.sleep(90).then(() => ask());
      case 'is refused':
        return simulation.sleep(5).then(() => ({ kind: 'refused' }));
      case 'is executed, but its answer is lost':
        return ask({ isAnswerLost: true });
      case 'arrives after its timeout':
      case 'is lost':
        if (fate !== 'is lost') this.late.push(ask);
        return simulation.sleep(REQUEST_TIMEOUT_MS).then(() => ({ kind: 'unknown' }));
      case 'is sent, and the client crashes':
      case 'is not sent: the client crashes':
        if (fate === 'is sent, and the client crashes') void ask();
        this.cluster.context.cover('a client crashed');
        this.end();
        return { kind: 'unknown' };
      case 'is held for 6 s, because the client is paused':
        this.incarnation.pause();
        await simulation.sleep(PAUSE_MS);
        this.incarnation.resume();
        return this.isAlive ? ask() : { kind: 'unknown' };
    }
  }
}

export function timestampOf(reply: Reply<unknown>): Reply<bigint> {
  if (reply.kind !== 'answered') return reply;
  const { physical, logical } = (reply.response as TsoResponse).timestamp!;
  return { kind: 'answered', response: composeTimestamp({ physicalMs: physical, logical }) };
}
