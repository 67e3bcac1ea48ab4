/**
 * Goal: the story of a service on `startRaft` is about the service. Method: run a small store on the reference's Raft,
 * with one bug each. The store describes nothing unless a test asks for it. The golden screens have a sharded store.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';

import { collectTests, declareTest } from '#grader/lab/declare-test';
import { type Node, type World, check } from '#grader/lab/index';
import { LAB_REPORTING } from '#grader/lab/reporting';
import { PROJECT_ROOT } from '#grader/root';
import { reportedPart } from '#harness/report/decisive-part';
import { reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import { restored, rewordedRun } from '#harness/report/testing/reword';
import { runScenario } from '#harness/scenario/run-scenario';
import { ofKind } from '#harness/trace/trace';
import { ModuleLoader } from '#harness/workers/loader/module-loader';
import type * as StartRaftFile from '#kit/raft/start-raft';

const parts = new Map(['lab2a', 'lab2c'].map((name) => [name, join(PROJECT_ROOT, 'reference', name)]));
const code = new ModuleLoader({ root: PROJECT_ROOT, parts, requireShared: require });
const { startRaft } = code
  .instance({ forbidden: assert.fail, output: assert.fail })
  .load<typeof StartRaftFile>('#kit/raft/start-raft');

type Command = { type: 'get' | 'append' | 'install'; key: string; value?: string };
type Options = { describes?: boolean; savesNothing?: boolean };

async function startStore(node: Node, { describes, savesNothing }: Options) {
  let values: Record<string, string> = {};
  const waiting = new Map<number, (answer: string) => void>();
  const raft = await startRaft<Command>(node, {
    apply({ type, key, value }, { index }) {
      if (type !== 'get') values[key] = (type === 'append' ? (values[key] ?? '') : '') + value;
      waiting.get(index)?.(type === 'get' ? (values[key] ?? '') : 'ok');
    },
    ...(savesNothing && { snapshots: { save: () => ({}), restore: () => void (values = {}), everyEntries: 2 } }),
  });
  if (describes) node.onDescribe(() => ({ ...values, role: raft.status().role, waiting: waiting.size }));
  const submit = (type: Command['type']) => (request: Omit<Command, 'type'>) =>
    new Promise<string>((resolve) => waiting.set(raft.propose({ type, ...request })!.index, resolve));
  return {
    get: submit('get'),
    append: submit('append'),
    install: submit('install'),
    isLeader: () => raft.status().role === 'leader',
    value: (key: string) => values[key] ?? '',
    forget: (key: string) => void delete values[key],
    note: () => node.disk.put('note', 1),
  };
}

async function startGroup(world: World, options: Options) {
  const stores = world.nodes(3, 'store', (node) => startStore(node, options));
  const leader = () => stores.find((store) => store.inspect('isLeader') === true)!;
  const other = world.node('other', (node) => ({
    hand: () => leader().connect(node).install({ key: 'k', value: '' }),
    async appendTwice(request: { key: string; value: string }) {
      await leader().connect(node).append(request);
      return leader().connect(node).append(request);
    },
  }));
  const client = world.client({ timeoutMs: 3000 });
  await world.sleep(1000);
  const append = (value: string, key = 'k') => client.call(leader(), 'append', { key, value });
  const expectValue = async (expected: string): Promise<void> =>
    check('Values', { what: 'the value', expected, found: await client.call(leader(), 'get', { key: 'k' }) });
  return { world, stores, leader, other, client, append, expectValue };
}

type Script = (group: Awaited<ReturnType<typeof startGroup>>) => Promise<void>;

async function tell(script: Script, { isAboveRaft = true, ...options }: Options & { isAboveRaft?: boolean } = {}) {
  const body = async (world: World) => script(await startGroup(world, options));
  const [declared] = collectTests('lab1', () => declareTest('A title', {}, body));
  const scenario = { ...declared!.test, reporting: LAB_REPORTING };
  const { failure, trace, traceHash, scriptedFaults } = await runScenario(scenario, {
    seed: 1,
    code,
    keepEvents: true,
  });
  const { events, names } = reportedPart(trace, [], { isAboveRaft });
  const faults = scriptedFaults.map((fault) => reportFault(fault, names));
  const run = { ...failure!, events: reportEvents(events), faults, illegalOperations: [], topic: undefined };
  const { story } = explainRun(run);
  const steps = story.steps.slice(0, -1).filter(({ isMinor }) => !isMinor);
  const causes = steps.map(({ event }) => events[event!]!);
  const crossings = ofKind(causes, 'raft').map(({ data }) => [data.call, ...(data.values ?? [])].join(' '));
  return { scenario, traceHash, run, story, events, causes, crossings, sentences: steps.map(({ say }) => say) };
}

const overwrites =
  (idleMs: number): Script =>
  async ({ world, other, client, append, expectValue }) => {
    await append('first;');
    await client.call(other, 'hand');
    await world.sleep(idleMs);
    for (const key of 'kjkjk') await append(`${key};`, key);
    await expectValue('first;k;k;k;');
  };

describe.each([false, true])('with descriptions: %s', (describes) => {
  test('a lost value has the command that wrote it, and the one that lost it', async () => {
    const { crossings } = await tell(overwrites(0), { describes });
    expect(crossings).toEqual(['apply append k first;', 'apply install k', 'apply get k']);
  });

  test('a doubled value has both commands that applied it', async () => {
    const script: Script = async ({ other, client, append, expectValue }) => {
      await client.call(other, 'appendTwice', { key: 'k', value: 'a1' });
      await append('a12');
      await expectValue('a1a12');
    };
    expect((await tell(script, { describes })).crossings).toEqual([
      'apply append k a1',
      'apply append k a1',
      'apply get k',
    ]);
  });

  test('a value that a snapshot lacks has the restore', async () => {
    const script: Script = async ({ world, stores, append, expectValue }) => {
      await append('first;');
      await world.sleep(100);
      await Promise.all(stores.map((store) => store.restart()));
      await world.sleep(1000);
      await expectValue('first;');
    };
    const { crossings } = await tell(script, { describes, savesNothing: true });
    expect(crossings).toEqual(['apply append k first;', 'restore', 'apply get k']);
  });
});

test("a long run loses Raft's oldest events, and keeps its story", async () => {
  const { events, crossings } = await tell(overwrites(40_000));
  expect([ofKind(events, 'omitted').length, events.length <= 10_000]).toEqual([1, true]);
  expect(crossings).toEqual(['apply append k first;', 'apply install k', 'apply get k']);
});

test('a lost value in a long text is found', async () => {
  const { crossings } = await tell(async ({ append, expectValue }) => {
    const values = Array.from({ length: 40 }, (_, i) => `value ${i};`);
    for (const value of values) await append(value);
    await expectValue(values.toSpliced(10, 0, 'value 10;').join(''));
  });
  expect(crossings).toContain('apply append k value 10;');
});

test('a change outside of the log is a step, and its node is blamed', async () => {
  const script: Script = async ({ world, stores: [at], client, append }) => {
    await append('first;');
    await world.sleep(100);
    await client.call(at!, 'forget', 'k');
    await append('second;', 'j');
    check('Values', { what: 'the value', expected: 'first;', found: at!.inspect('value', 'k'), at: at! });
  };
  const { causes, story } = await tell(script, { describes: true });
  expect(ofKind(causes, 'invoke').map(({ data }) => data.request?.method)).toContain('forget');
  expect(story.blamed).toEqual(['store 1']);
});

test.each([
  ['request', 0],
  ['answer', 6],
])('a call whose %s is lost is told as lost, at the time of the call', async (part, delayMs) => {
  const { sentences } = await tell(async ({ world, client, append }) => {
    const answer = append('first;');
    await world.sleep(delayMs);
    world.partition([client]);
    check('Progress', { what: 'the answer', expected: 'ok', found: await answer });
  });
  expect(sentences).toContainEqual(expect.stringMatching(`^At 1000 ms, client 1 calls .* the ${part} is lost`));
});

test('a call to a node that is down is a step, after the crash', async () => {
  const { causes } = await tell(async ({ stores: [at], client }) => {
    at!.crash();
    check('Progress', { what: 'the answer', expected: '', found: await client.call(at!, 'get', { key: 'k' }) });
  });
  expect(causes.map(({ kind }) => kind)).toEqual(['crash', 'invoke']);
});

test('two equal calls are not told as one command that is applied again', async () => {
  const script: Script = async ({ append, expectValue }) => {
    await append('x;');
    await append('x;');
    await expectValue('x;x;x;');
  };
  expect((await tell(script, { describes: true })).crossings).toEqual(['apply append k x;']);
});

test("only Raft's messages and writes are folded, and only above Raft", async () => {
  const script: Script = async ({ client, leader, expectValue }) => {
    await client.call(leader(), 'note');
    await expectValue('other');
  };
  const shown = (await tell(script)).events.filter(({ isFolded }) => !isFolded);
  expect(new Set(ofKind(shown, 'send').map(({ data }) => data.type))).toEqual(new Set(['request', 'response']));
  expect(ofKind(shown, 'write').map(({ data }) => data.batch![0]!.values)).toEqual([['note', 1]]);
  expect((await tell(script, { isAboveRaft: false })).events.filter(({ isFolded }) => isFolded)).toEqual([]);
});

test('the notes change no hash, and their wording changes no step', async () => {
  const { scenario, traceHash, run } = await tell(overwrites(0), { describes: true });
  expect((await runScenario(scenario, { seed: 1, code, keepEvents: false })).traceHash).toBe(traceHash);
  expect(restored(explainRun(rewordedRun(run)))).toEqual(restored(explainRun(run)));
});
