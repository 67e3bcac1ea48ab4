/**
 * Goal: well-known assignments with a node that the test provides fit `typekv/lab`. Each test shows the hard point of
 * one assignment, with a tiny right solution and a wrong one.
 */
/* eslint-disable @typescript-eslint/no-explicit-any -- the tiny protocols declare no messages */
import { NO_ANSWER, type Node, type World, check } from '#grader/lab/index';
import { brokenProperty, ofSolution } from '#grader/lab/testing/run-in-world';

describe('primary-backup with a view server', () => {
  const viewServer = (node: Node<any>): void => {
    const servers: string[] = [];
    node.onMessage((from, { state }) => {
      if (state.view === 0 && !servers.includes(from)) servers.push(from);
      node.send(from, { type: 'view', primary: servers[0] });
    });
  };
  const server = (ping: object) =>
    ofSolution((node: Node<any>) => {
      let primary = '';
      node.onMessage((_, view) => void (primary = view.primary));
      node.runtime.setTimer(10, () => node.send('view server', { type: 'ping', ...ping }));
      return { primary: () => primary };
    });
  const run = (start: ReturnType<typeof server>, prepare = (_: World): unknown => undefined) =>
    brokenProperty(async (world) => {
      world.node('view server', viewServer);
      const at = world.node('server', start);
      prepare(world);
      await world.eventually('Views', {
        what: 'it',
        expected: 'server',
        found: () => at.inspect('primary'),
        withinMs: 50,
      });
    });
  const right = server({ state: { view: 0 } });

  test('a message at which the view server throws is the fault of the solution', async () => {
    expect([await run(right), await run(server({ view: 0 }))]).toEqual([undefined, 'malformed message']);
  });

  test('the solution is not blamed for a message that the test has changed', async () => {
    const replace = (world: World) => world.intercept(() => ({ replace: { type: 'ping' } }));
    const damage = (world: World) => world.intercept<any>((message) => void delete message.state);
    expect([await run(right, replace), await run(right, damage)]).toEqual(['exception', 'exception']);
  });
});

test('a counter on a given store loses additions unless it compares before it sets', async () => {
  type Store = {
    read(): Promise<number | undefined>;
    swap(change: [number | null, number]): Promise<boolean | undefined>;
  };
  const counter = (compares: boolean) =>
    ofSolution((_: Node, store: Store) => ({
      async add() {
        for (let isDone = false; !isDone;) {
          const value = (await store.read())!;
          isDone = (await store.swap([compares ? value : null, value + 1]))!;
        }
      },
    }));
  const run = (start: ReturnType<typeof counter>) =>
    brokenProperty(async (world) => {
      let value = 0;
      const swap = ([from, to]: [number | null, number]) => (from ?? value) === value && (value = to) === to;
      const store = world.node('store', () => ({ read: () => value, swap }));
      const counters = world.nodes(3, 'counter', (node) => start(node, store.connect(node)));
      await Promise.all(counters.map((counter) => world.client().call(counter, 'add')));
      check('Sum', { what: 'the counter', expected: 3, found: store.inspect('read') });
    }, 5);
  expect([await run(counter(true)), await run(counter(false))]).toEqual([undefined, 'Sum']);
});

test('in MapReduce, a worker that crashes during a task writes nothing, so another must repeat the task', async () => {
  type Job = { map(): Promise<string>; files: { write(text: string): Promise<unknown> } };
  const worker = ofSolution((_: Node, { map, files }: Job) => ({ work: async () => files.write(await map()) }));
  const coordinator = (attempts: number) =>
    ofSolution((_: Node, workers: { work(): Promise<unknown> }[]) => ({
      async run() {
        for (const each of workers.slice(0, attempts)) if ((await each.work()) !== undefined) return;
      },
    }));
  const run = (start: ReturnType<typeof coordinator>) =>
    brokenProperty(async (world) => {
      const written: string[] = [];
      const files = world.node('files', () => ({ write: (text: string) => written.push(text) }));
      const map = (): Promise<string> => world.sleep(100).then(() => 'output');
      const workers = world.nodes(2, 'worker', (node) => worker(node, { map, files: files.connect(node) }));
      const at = world.node('coordinator', (node) =>
        start(
          node,
          workers.map((each) => each.connect(node)),
        ),
      );
      const done = world.client({ timeoutMs: 1000 }).call(at, 'run');
      await world.sleep(50);
      workers[0]!.stop();
      check('Progress', {
        what: 'the end',
        expected: 'an answer',
        found: await done,
        holds: (end) => end !== NO_ANSWER,
      });
      await world.sleep(200);
      check('Output', { what: 'the files', expected: ['output'], found: written });
    });
  expect([await run(coordinator(2)), await run(coordinator(1))]).toEqual([undefined, 'Output']);
});
