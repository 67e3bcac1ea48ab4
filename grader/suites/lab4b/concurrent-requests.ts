/**
 * Goal: each request is atomic. Method: clients send concurrent transaction requests on a few keys. The responses and
 * the final data on disk must match some sequential order of the same requests.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { indented } from '#grader/scenarios/describe';
import { Draws } from '#grader/scenarios/draws';
import { MvccRegion, describeRecords } from '#grader/scenarios/mvcc/mvcc-region';
import { EMPTY_REGION, type RegionModel, recordsOf } from '#grader/scenarios/mvcc/region-model';
import { percolator } from '#grader/suites/references';
import type { IllegalExplanation } from '#harness/checkers/linearizability/explain-illegal';
import { ILLEGAL, type SequentialModel } from '#harness/checkers/linearizability/model';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import { purpose } from '#harness/simulation/choices/choices';
import { MemTree } from '#kit/engines/mem-tree';

import { type AnyRequest, describeRequest, executeOnModel, send } from '#grader/scenarios/transactions/any-request';
import { COMMITTED, describeErrors } from '#grader/scenarios/transactions/describe-responses';
import { commitOf, getAt, prewriteOf, put, remove } from '#grader/scenarios/transactions/requests';

const WORKLOAD = purpose('concurrent requests of transactions');
const CLIENTS = 3;
const TRANSACTIONS = 3;
const KEYS = ['a', 'b'];

/** A request, or the final inspection of the disk. */
type Input = AnyRequest | { readonly kind: 'disk' };

/**
 * The sequential model treats the whole region as one object, because a request can use several keys. Responses are
 * texts.
 */
const regionModel: SequentialModel<RegionModel, Input, string> = {
  name: 'region of transactions',
  initial: () => EMPTY_REGION,
  step(region, input, output) {
    const executed = input.kind === 'disk' ? { region, response: describe(region) } : executeOnModel(region, input);
    return output === undefined || executed.response === output ? executed.region : ILLEGAL;
  },
  fingerprint: describe,
  identify: (input, output) => `${describeInput(input)} ${output}`,
  isReadOnly: (input) => input.kind === 'get' || input.kind === 'disk',
  describe: (input, output) => `${describeInput(input)} → ${output ?? '?'}`,
};

function describeInput(input: Input): string {
  return input.kind === 'disk' ? 'the disk at the end' : describeRequest(input);
}

function describe(region: RegionModel): string {
  return printRecords(MemTree.empty().apply(recordsOf(region)));
}

function printRecords(tree: MemTree): string {
  return describeRecords(tree).join('; ') || 'nothing';
}

export const concurrentRequests = gradedTest('lab4b', 'concurrent-requests', {
  title:
    'Requests of several clients at the same time have the effect and the responses of the same requests one ' +
    'after another',
  points: 1,
  seeds: 40,
  faults: ['slow disk'],
  coveragePoints: ['a transaction committed', 'a prewrite was refused'],
  references: percolator('section 2.2'),
  docsAnchor: 'latches',
  async run(context) {
    const region = await MvccRegion.start(context);
    context.injectFaults([region.store], { untilMs: 20 });
    const history = new History<Input, string>(context, regionModel);
    context.describe = () => history.print();
    let now = 0n;
    const timestamp = (): bigint => ++now;
    await Promise.all(Array.from({ length: CLIENTS }, () => runClient(context, region, history, timestamp)));
    const disk = printRecords(region.store.disk.tree);
    await history.record(
      CLIENTS + 1,
      { kind: 'disk' },
      () => Promise.resolve({ kind: 'answered', response: disk }),
      (found) => found,
    );
    checkLinearizable(regionModel, history, describeIllegal);
  },
});

/** Describes the requests up to the first response that no sequential order explains. */
function describeIllegal({ longestPrefix, stuck }: IllegalExplanation<Input, string>): string {
  const lines = [...longestPrefix, ...stuck].map(({ client, input, output }) =>
    input.kind === 'disk'
      ? regionModel.describe(input, output)
      : `client ${client}: ${regionModel.describe(input, output)}`,
  );
  return (
    'If requests are atomic, their responses are those of the same requests one after another, in some order. ' +
    `Found:\n${indented(lines.join('\n'))}`
  );
}

/**
 * Runs one client's transactions in sequence. Each reads, prewrites (sometimes twice), and commits the keys that it
 * locked.
 */
async function runClient(
  context: ScenarioContext,
  region: MvccRegion,
  history: History<Input, string>,
  timestamp: () => bigint,
): Promise<void> {
  const client = context.client();
  const requests = region.client(client);
  const draws = new Draws(context, WORKLOAD, client.id);
  const call = async (input: AnyRequest): Promise<string | undefined> => {
    let response: string | undefined;
    const answer = async () => ({ kind: 'answered', response: (response = await send(requests, input)) }) as const;
    await history.record<string>(client.id, input, answer, (text) => text);
    return response;
  };
  for (let i = 0; i < TRANSACTIONS; i++) {
    const start = timestamp();
    const keys = draws.some(KEYS, draws.between(1, 2));
    await call({ kind: 'get', request: getAt(start, draws.oneOf(KEYS)) });
    const mutations = keys.map((key) => (draws.oneIn(4) ? remove(key) : put(key, `by ${start}`)));
    const prewrite = { kind: 'prewrite', request: prewriteOf(start, mutations) } as const;
    const locked = (await call(prewrite)) === describeErrors([]);
    if (!locked) context.cover('a prewrite was refused');
    if (!locked) continue;
    if (draws.oneIn(3)) await call(prewrite);
    // Sometimes the client does not wait for the response, and sends its commit again.
    const commit = { kind: 'commit', request: commitOf(start, timestamp(), ...keys) } as const;
    const responses = await Promise.all(draws.oneIn(3) ? [call(commit), call(commit)] : [call(commit)]);
    if (responses.includes(COMMITTED)) context.cover('a transaction committed');
  }
}
