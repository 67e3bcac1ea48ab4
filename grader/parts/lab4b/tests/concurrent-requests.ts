/**
 * Goal: each request is atomic. Method: clients send concurrent transaction requests on a few keys. The responses and
 * the final data on disk must match some sequential order of the same requests.
 */
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { indented } from '#grader/parts/scenarios/describe';
import { Draws } from '#grader/parts/scenarios/draws';
import { compareDisks } from '#grader/parts/scenarios/mvcc/compare-records';
import { MvccRegion, describeRecords } from '#grader/parts/scenarios/mvcc/mvcc-region';
import { unlocked } from '#grader/parts/scenarios/mvcc/records';
import { LAB4B_REQUESTS } from '#grader/parts/lab4c/tests/race-cases';
import { races } from '#grader/parts/lab4c/tests/races';
import { percolator } from '#grader/parts/scenarios/references';
import type { IllegalExplanation } from '#harness/checkers/linearizability/explain-illegal';
import { ILLEGAL, type SequentialModel } from '#harness/checkers/linearizability/model';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import { purpose } from '#harness/simulation/choices/choices';
import { copyMessage } from '#harness/simulation/network/copy-message';
import { RunningHash } from '#harness/trace/hash';
import { MemTree } from '#kit/engines/mem-tree';
import { type AnyRequest, HANDLER_OF, describeRequest } from '#grader/parts/scenarios/transactions/any-request';
import { SUCCESS, sameResponse } from '#grader/parts/scenarios/transactions/compare-responses';
import { describeAnswer } from '#grader/parts/scenarios/transactions/describe-responses';
import { contradictsDisk } from '#grader/parts/scenarios/transactions/harm';
import { judgeWrites, mustWrite, objectToResponse } from '#grader/parts/scenarios/transactions/request-rules';
import { listWrongChanges } from '#grader/parts/scenarios/transactions/write-rules';
import { commitOf, getAt, prewriteOf, put, remove } from '#grader/parts/scenarios/transactions/requests';
import type { Overlooked } from '#harness/verdict/detail';

const WORKLOAD = purpose('concurrent requests of transactions');
const CLIENTS = 3;
const TRANSACTIONS = 3;
const KEYS = ['a', 'b'];
const RACES = races(LAB4B_REQUESTS, 'latches', 40);

/** A request, or the final inspection of the disk. */
type Input = AnyRequest | { readonly kind: 'disk' };

/** The response to a request, or for the final inspection a `MemTree`. */
interface Output {
  readonly found: unknown;
}

/**
 * The sequential model treats the whole region as one object, because a request can use several keys. Its state is a
 * position in `disks`. A request that must write is legal only if the next disk shows its work.
 * @param disks the data after each write of the solution
 */
const regionModel = (disks: readonly MemTree[], overlooked: Overlooked): SequentialModel<number, Input, Output> => ({
  name: 'region of transactions',
  initial: () => 0,
  step(position, input, output) {
    if (output === undefined) return position;
    const [before, after] = [disks[position]!, disks[position + 1]];
    if (input.kind === 'disk')
      return compareDisks(before, output.found as MemTree, overlooked).length === 0 ? position : ILLEGAL;
    const sent = { name: HANDLER_OF[input.kind], request: input.request };
    if (objectToResponse(before, sent, output.found, overlooked) !== undefined) return ILLEGAL;
    if (!mustWrite(before, sent, output.found)) return position;
    if (after === undefined) return ILLEGAL;
    const verdict = judgeWrites({ before, after }, sent, output.found, overlooked);
    return listWrongChanges(verdict, after, overlooked).length === 0 ? position + 1 : ILLEGAL;
  },
  fingerprint: String,
  identify(input, output) {
    const hash = new RunningHash();
    copyMessage(input.kind === 'disk' ? input : [input, output], hash);
    return hash.digest();
  },
  isReadOnly: (input) => input.kind === 'get' || input.kind === 'disk',
  describe: describeOperation,
});

function describeOperation(input: Input, output: Output | undefined): string {
  return `${describeInput(input)} → ${output === undefined ? '?' : describeOutput(input, output)}`;
}

function describeInput(input: Input): string {
  return input.kind === 'disk' ? 'the disk at the end' : describeRequest(input);
}

function describeOutput({ kind }: Input, { found }: Output): string {
  if (kind !== 'disk') return describeAnswer(HANDLER_OF[kind], found);
  return describeRecords(found as MemTree).join('; ') || 'nothing';
}

export const concurrentRequests = gradedTest('lab4b', 'concurrent-requests', {
  title: 'Concurrent requests behave as if they ran one after another',
  points: 1,
  seeds: RACES.seeds,
  settings: [RACES.setting],
  faults: ['slow disk'],
  coveragePoints: ['a transaction committed', 'a prewrite was refused'],
  references: percolator('section 2.2'),
  docsAnchor: 'latches',
  cases: () => [
    testCase('The responses to three clients and the disk match some order of the requests', runClients),
    testCase('A request stays correct despite a pause, a failed call or another leader', RACES.run, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
    testCase('A failed read makes a request fail, or does not change its outcome', RACES.failReads, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
    testCase('A large request stays correct despite a pause or a failed call', RACES.runPadded, {
      onlyWith: RACES.setting,
      isPart: false,
    }),
  ],
});

async function runClients(context: ScenarioContext): Promise<void> {
  const disks = [MemTree.empty()];
  const wrote = (): void => {
    const { tree } = region.store.disk;
    if (compareDisks(disks.at(-1)!, tree, context.overlooked).length > 0) disks.push(tree);
  };
  const region = await MvccRegion.start(context, [], { begin: () => ({ wrote, answered() {} }) });
  context.injectFaults([region.store], { untilMs: 20 });
  const model = regionModel(disks, context.overlooked);
  const history = new History<Input, Output>(context, model);
  context.describe = () => history.print();
  let now = 0n;
  const timestamp = (): bigint => ++now;
  await Promise.all(Array.from({ length: CLIENTS }, () => runClient(context, region, history, timestamp)));
  const disk = region.store.disk.tree;
  await history.record(
    CLIENTS + 1,
    { kind: 'disk' },
    () => Promise.resolve({ kind: 'answered', response: disk }),
    (found) => ({ found }),
  );
  checkLinearizable(model, history, (explanation) => ({
    ...explanation,
    message: describeIllegal(explanation, disk),
    unsafe: hasWrongOutcome(history, disk),
  }));
}

/**
 * Whether the final disk contradicts a response. These clients follow the protocol and never roll back, so each
 * outcome and each value that was read must still be true at the end.
 */
function hasWrongOutcome({ operations }: History<Input, Output>, disk: MemTree): boolean {
  // A lock that is left at the end may have been written after the read.
  const committed = disk.apply(KEYS.map(unlocked));
  return operations.some(
    ({ input, output }) =>
      input.kind !== 'disk' &&
      contradictsDisk(HANDLER_OF[input.kind], input.request, output?.found, input.kind === 'get' ? committed : disk),
  );
}

/** Describes the requests up to the first response that no sequential order explains. */
function describeIllegal({ longestPrefix, stuck }: IllegalExplanation<Input, Output>, disk: MemTree): string {
  const lines = [...longestPrefix, ...stuck].map(({ client, input, output }) =>
    input.kind === 'disk' ? describeOperation(input, output) : `client ${client}: ${describeOperation(input, output)}`,
  );
  // A request is also illegal if its response is right and its write is not.
  if (stuck.every(({ input }) => input.kind !== 'disk'))
    lines.push(describeOperation({ kind: 'disk' }, { found: disk }));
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
  history: History<Input, Output>,
  timestamp: () => bigint,
): Promise<void> {
  const client = context.client();
  const requests = region.client(client);
  const draws = new Draws(context, WORKLOAD, client.id);
  const call = async (input: AnyRequest): Promise<unknown> => {
    let response: unknown;
    const send = (): Promise<unknown> => requests[HANDLER_OF[input.kind]](input.request as never);
    const answer = async () => ({ kind: 'answered', response: (response = await send()) }) as const;
    await history.record(client.id, input, answer, (found) => ({ found }));
    return response;
  };
  for (let i = 0; i < TRANSACTIONS; i++) {
    const start = timestamp();
    const keys = draws.some(KEYS, draws.between(1, 2));
    await call({ kind: 'get', request: getAt(start, draws.oneOf(KEYS)) });
    const mutations = keys.map((key) => (draws.oneIn(4) ? remove(key) : put(key, `by ${start}`)));
    const prewrite = { kind: 'prewrite', request: prewriteOf(start, mutations) } as const;
    const locked = sameResponse('kvPrewrite', { errors: [] }, await call(prewrite));
    if (!locked) context.cover('a prewrite was refused');
    if (!locked) continue;
    if (draws.oneIn(3)) await call(prewrite);
    // Sometimes the client does not wait for the response, and sends its commit again.
    const commit = { kind: 'commit', request: commitOf(start, timestamp(), ...keys) } as const;
    const responses = await Promise.all(draws.oneIn(3) ? [call(commit), call(commit)] : [call(commit)]);
    if (responses.some((response) => sameResponse('kvCommit', SUCCESS, response)))
      context.cover('a transaction committed');
  }
}
