import type { RawNode } from '#cluster/raw-node';
import type { ScenarioContext } from '#harness/scenario/context';
import type { ModuleScope } from '#harness/simulation/code-source';
import { type MethodTexts, tracedCalls } from '#harness/scenario/traced-calls';
import type { SimulatedNode } from '#harness/simulation/simulated-node';
import { printResult } from '#harness/trace/print-answer';
import type { Engine, WriteBatch } from '#kit/engine';
import { returns } from '#harness/trace/facts';
import { printEnds } from '#kit/print-ends';

/** The service that clients of a store call: the raw requests, and the storage itself. */
export interface RawService extends RawNode {
  writeBatch(batch: WriteBatch): Promise<void>;
  /** Reads the values of these keys from one snapshot. */
  readPlaces(places: readonly { readonly cf: string; readonly key: Uint8Array }[]): Promise<(Uint8Array | undefined)[]>;
}

export type RawStore = SimulatedNode<RawService>;

export function makeRawNode(code: ModuleScope, engine: Engine): RawNode {
  return new (code.load('#cluster/raw-node').RawNode)(engine);
}

/** Creates a store that runs lab1, without starting it. */
export function rawStore(context: ScenarioContext): RawStore {
  return context.store(async ({ engine }, code) => {
    const node = makeRawNode(code, engine);
    await node.start();
    return rawService(node);
  });
}

/** The node with the methods that clients call. */
export function rawService(node: RawNode): RawService {
  return Object.assign(node, {
    writeBatch: (batch: WriteBatch) => node.storage.write(batch),
    readPlaces: (places: Parameters<RawService['readPlaces']>[0]) => readPlaces(node, places),
  });
}

async function readPlaces(
  node: RawNode,
  places: Parameters<RawService['readPlaces']>[0],
): Promise<(Uint8Array | undefined)[]> {
  const reader = node.storage.reader();
  const values = [];
  for (const { cf, key } of places) values.push(await reader.get(cf, key));
  reader.close();
  return values;
}

/** The running node of a store, for calls that the test makes itself, without a client. */
export function tracedNode({ simulation }: ScenarioContext, store: RawStore): RawNode {
  return tracedCalls(store.service!, RAW_CALLS, { simulation, actor: store.actor, areRequests: true });
}

const RAW_CALLS: MethodTexts<RawNode> = {
  rawGet: {
    call: ({ key, cf }) => `rawGet ${cf}/${printEnds(key)}`,
    result: (response) => returns(printResult(response, 'rawGet')),
  },
  rawPut: {
    call: ({ key, cf }) => `rawPut ${cf}/${printEnds(key)}`,
    result: (response) => returns(printResult(response, 'rawPut')),
  },
  rawDelete: {
    call: ({ key, cf }) => `rawDelete ${cf}/${printEnds(key)}`,
    result: (response) => returns(printResult(response, 'rawDelete')),
  },
  rawScan: {
    call: ({ startKey, limit, cf }) => `rawScan ${cf}/${printEnds(startKey)}, limit ${limit}`,
    result: (response) => returns(printResult(response, 'rawScan')),
  },
  stop: { call: () => 'stop', result: () => 'stop completes' },
  start: { call: () => 'start', result: () => 'start completes' },
};
