/** Runs tiny protocols with one bug each through `typekv/lab`, and reads the stories of their failures. */
import { collectTests } from '#grader/lab/declare-test';
import { type Node, type World, check, test as labTest } from '#grader/lab/index';
import { LAB_REPORTING } from '#grader/lab/reporting';
import { reportedPart } from '#harness/report/decisive-part';
import type { FailureReport } from '#harness/report/report-data';
import { actorsOf, reportEvents } from '#harness/report/report-events';
import { reportFault } from '#harness/report/report-fault';
import { explainRun } from '#harness/report/story/from-trace/explain-run';
import { printReport } from '#harness/report/text';
import { runScenario } from '#harness/scenario/run-scenario';
import type { CodeSource } from '#harness/simulation/code-source';

type Copy = { type: 'copy' | 'ping' | 'ack'; value: number };

/** The protocols are in this file, so no node loads a module. */
const NO_CODE: CodeSource = { instance: () => ({ load: () => undefined as never }) };

async function failureOf(run: (world: World) => Promise<void>) {
  const [declared] = collectTests('lab1', () => labTest('A test', run));
  const { failure, trace, scriptedFaults } = await runScenario(
    { ...declared!.test, reporting: LAB_REPORTING },
    { seed: 1, code: NO_CODE, keepEvents: true },
  );
  const part = reportedPart(trace, failure!.operations);
  const events = reportEvents(part.events);
  const faults = scriptedFaults.map((fault) => reportFault(fault, part.names));
  const failed = { ...failure!, events, faults, illegalOperations: failure!.operations ?? [] };
  const { story } = explainRun({ ...failed, topic: undefined });
  const rest = {
    actors: actorsOf(events),
    testId: 'a/b',
    history: '',
    replay: '',
    docs: '',
    references: '',
    leftOut: 0,
  };
  const text = printReport({ ...failed, ...rest, story } as unknown as FailureReport, { width: 120 });
  return { message: failure!.message, story, steps: story.steps.map(({ say }) => say), text };
}

/** A primary that sends each value to a backup once, and pings it all the time. Neither describes its state. */
function pair(world: World, receive: (node: Node<Copy>, value: number) => number) {
  const backup = world.node('backup', (node: Node<Copy>) => {
    let value = 0;
    node.onMessage((_, message) => void (message.type === 'copy' && (value = receive(node, message.value))));
    return { get: () => value };
  });
  const primary = world.node('primary', (node: Node<Copy>) => {
    const ping = (): void => {
      node.send('backup', { type: 'ping', value: 0 });
      node.runtime.setTimer(10, ping);
    };
    ping();
    return { set: (value: number) => node.send('backup', { type: 'copy', value }) };
  });
  return async (first?: number): Promise<void> => {
    const client = world.client();
    if (first !== undefined) await client.call(primary, 'set', first);
    await world.sleep(50);
    await client.call(primary, 'set', 7);
    await world.sleep(200);
    check('Copies', { what: 'the value', expected: 7, found: await client.call(backup, 'get') });
  };
}

test('a story follows a wrong answer back to its message, without at and onDescribe, and skips the pings', async () => {
  const { steps } = await failureOf((world) => pair(world, (_, value) => value + 1)());
  expect(steps.slice(-3)).toEqual([
    'At 54 ms, client 1 calls `set(7)` on primary, which answers `undefined`.',
    'Backup receives `copy: value 7` from primary.',
    'The value: expected 7, found 8.',
  ]);
  expect(steps.filter((step) => step.includes('receives `ping')).length).toBeLessThan(2);
});

test('a story has the message that was lost and never repeated', async () => {
  const { steps } = await failureOf((world) => {
    world.intercept(({ type }) => (type === 'copy' ? 'drop' : undefined));
    return pair(world, (_, value) => value)();
  });
  expect(steps).toContain('The test drops `copy: value 7` from primary to backup.');
});

test('a story has the dropped reply and both copies of a request that is executed twice', async () => {
  const { steps } = await failureOf(async (world) => {
    let sum = 0;
    const server = world.node('server', (node: Node<Copy>) => {
      node.onMessage((from, { value }) => node.send(from, { type: 'ack', value: (sum += value) * 0 }));
      return { get: () => sum };
    });
    const clerk = world.node('clerk', (node: Node<Copy>) => ({
      async add(value: number) {
        let isDone = false;
        node.onMessage(() => void (isDone = true));
        while (!isDone) {
          node.send('server', { type: 'copy', value });
          await node.runtime.sleep(20);
        }
      },
    }));
    const stop: () => void = world.intercept(({ type }) => {
      if (type !== 'ack') return undefined;
      stop();
      return 'drop';
    });
    await world.client().call(clerk, 'add', 7);
    check('Once', { what: 'the sum', expected: 7, found: await world.client().call(server, 'get') });
  });
  const count = (text: string): number => steps.filter((step) => step.includes(text)).length;
  expect([count('receives `copy: value 7`'), count('he test drops `ack')]).toEqual([2, 1]);
});

test('a story says that a message left before the write was durable, and shows the disk as JSON', async () => {
  const { steps, story } = await failureOf((world) =>
    pair(world, (node, value) => {
      void node.disk.put('last', { value });
      node.send('primary', { type: 'ack', value });
      return 0;
    })(),
  );
  expect(steps.join('\n')).toContain('sends `ack: value 7` to primary before the write is durable.');
  const disks = story.steps.flatMap(({ state }) => state?.['backup']?.rows?.['disk'] ?? []);
  expect(disks).toEqual([{ text: '"last" = {value: 7}', is: 'safe' }]);
});

test('a story says what a node has forgotten in a crash', async () => {
  const { steps } = await failureOf(async (world) => {
    const counter = world.node('counter', (node: Node<Copy>) => {
      let count = 0;
      node.onDescribe(() => ({ count }));
      return { add: () => ++count };
    });
    const client = world.client();
    await client.call(counter, 'add');
    await counter.restart();
    check('Durability', { what: 'the count', expected: 2, found: await client.call(counter, 'add') });
  });
  expect(steps).toContain('Counter loses power. It starts again at 6 ms with count `0` (was `1`).');
});

test('a story has the periodic message that has waited for the end of a pause', async () => {
  const { steps } = await failureOf(async (world) => {
    const holder = world.node('holder', (node: Node<Copy>) => {
      let until = 0;
      node.onMessage(() => void (until = node.runtime.now() + 20));
      return { holds: () => node.runtime.now() < until };
    });
    const server = world.node('server', (node: Node<Copy>) => {
      const ping = (): void => {
        node.send('holder', { type: 'ping', value: 0 });
        node.runtime.setTimer(10, ping);
      };
      ping();
    });
    await world.sleep(100);
    holder.pause();
    await world.sleep(20);
    server.crash();
    await world.sleep(100);
    holder.resume();
    await world.sleep(1);
    check('Leases', { what: 'the lease', expected: false, found: holder.inspect('holds'), at: holder });
  });
  expect(steps).toContain('Holder receives `ping: value 0` from server, but is paused until 220 ms.');
});

test('a word of a check that only a key of the disk has does not hide the messages', async () => {
  const { steps } = await failureOf((world) =>
    pair(world, (node, value) => {
      if (value === 1) void node.disk.put('value', value);
      return 0;
    })(1),
  );
  expect(steps.join('\n')).toContain('receives `copy: value 7` from primary');
});

test('a long step leaves out the value of its write, and keeps its end', async () => {
  const { steps } = await failureOf((world) =>
    pair(world, (node, value) => {
      void node.disk.put('last', 'long '.repeat(30));
      node.send('primary', { type: 'ack', value, padding: 'long '.repeat(6) } as Copy);
      return 0;
    })(),
  );
  expect(steps).toContainEqual(expect.stringMatching(/writes `"last"` and sends .* before the write is durable\.$/));
});

test('the message of a stuck run calls the nodes by their names', async () => {
  const { message } = await failureOf(async (world) => {
    world.node('keeper', (node) => node.disk.entries().then(() => new Promise(() => undefined)));
    await world.sleep(1);
  });
  expect(message).toContain('keeper last did');
  expect(message).not.toMatch(/store|cf=/);
});

/** A head copies each value through a middle to a tail, and repeats it until the ack. The tail acks only once. */
function chain(world: World) {
  const tail = world.node('tail', async (node: Node<Copy>) => {
    let value = (await node.disk.get<number>('last')) ?? 0;
    await node.disk.entries();
    node.onMessage((_, message) => {
      if (message.value !== value) node.send('head', { type: 'ack', value: (value = message.value) });
    });
    node.onDescribe(() => ({ value }));
    return { get: () => value };
  });
  world.node('middle', (node: Node<Copy>) => node.onMessage((_, message) => node.send('tail', message)));
  const head = world.node('head', (node: Node<Copy>) => {
    const waiting = new Map<number, () => void>();
    node.onMessage((_, { value }) => waiting.get(value)?.());
    const set = (value: number) =>
      new Promise<string>((resolve) => {
        const repeat = (): void => {
          if (!waiting.has(value)) return;
          node.send('middle', { type: 'copy', value });
          node.runtime.setTimer(40, repeat);
        };
        waiting.set(value, () => void (waiting.delete(value) && resolve('ok')));
        repeat();
      });
    return { set };
  });
  return { head, tail, client: world.client() };
}

async function dropsAnAck(world: World): Promise<void> {
  const { head, tail, client } = chain(world);
  await world.sleep(1);
  head.crash();
  tail.pause();
  await world.sleep(2);
  await world.heal();
  check('Progress', { what: 'set(1)', expected: 'ok', found: await client.call(head, 'set', 1) });
  world.intercept(({ type }) => (type === 'ack' ? 'drop' : undefined));
  check('Progress', { what: 'set(2)', expected: 'ok', found: await client.call(head, 'set', 2) });
}

test('a story follows a call without an answer to its ends, and skips a phase that passed', async () => {
  expect((await failureOf(dropsAnAck)).steps).toEqual([
    'Client 1 calls `set(2)` on head, which sends `copy: value 2` to middle.',
    'Middle receives `copy: value 2` from head, and forwards it to tail.',
    'Tail receives `copy: value 2` from middle, and sets value to `2`.',
    'The test drops `ack: value 2` from tail to head. Tail sends nothing to head afterwards.',
    'At 188 ms, tail receives `copy: value 2` from middle once more, and sends nothing.',
    'set(2): expected "ok", found no answer.',
  ]);
});

test('a report lists the faults of the test, with one line for all messages of a type', async () => {
  const { text } = await failureOf(async (world) => {
    world.intercept(({ type }) => (type === 'ping' ? 'drop' : { delayMs: 5 }));
    await pair(world, () => 0)();
  });
  expect(text).toMatch(/Faults:\n.*: the test drops \d\d ping messages from primary to backup\n.*delays 1 copy .*\n\n/);
  expect((await failureOf(dropsAnAck)).text).toMatch(/ms: head crashes; down for 2 ms\n.* ms: tail is paused\n/);
});

test('a report shows reads of the disk as the calls of the solution', async () => {
  const { text } = await failureOf(async (world) => {
    const { tail, client } = chain(world);
    check('Value', { what: 'it', expected: 1, found: await client.call(tail, 'get') });
  });
  expect(text).toContain('disk.get("last") finds');
  expect(text).toContain('disk.entries() finds the');
  expect(text).not.toMatch(/reader|iterates|default/);
});

test('a text report names the columns beside the steps', async () => {
  expect((await failureOf(dropsAnAck)).text).toMatch(/ tail value\n {2}1 {2}Client 1/);
});

test('an illegal read is told with the allowed result, the call that rules it out, and the late message', async () => {
  const { steps } = await failureOf(async (world) => {
    const { head, tail, client } = chain(world);
    const stop = world.intercept((_, from) => (from === 'head' ? { delayMs: 150 } : undefined));
    const first = client.call(head, 'set', 1);
    await world.sleep(20);
    stop();
    await first;
    await client.call(head, 'set', 2);
    await world.sleep(200);
    await client.call(tail, 'get');
    const writes = { set: (_: number, state: number) => ({ state, response: 'ok' }) };
    world.checkLinearizable('Order', [head, tail], {
      initial: 0,
      reads: { get: (state: number) => state },
      writes,
    } as never);
  });
  expect(steps.at(-1)).toBe(
    'get() by client 1 at tail: expected 2, found 1. ' +
      'That result is out of date, because set(2) → "ok" by client 1 had already returned.',
  );
  expect(steps.join('\n')).toMatch(
    /calls `set\(2\)`[^]*`copy: value 1` from head after a newer message \(the test has delayed it\)[^]*value to `1`/,
  );
});

test.each(['put(y, 15)', 'max_term', 'log.length', 'commitIndex of a'])('%s is not capitalized', async (what) => {
  const { message } = await failureOf(async () => check('Rule', { what, expected: 1, found: 2 }));
  expect(message).toBe(`${what}: expected 1, found 2.`);
});

test('a timer after a read of the disk is not told as a part of the start', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', async (node) => {
      await node.disk.entries();
      node.runtime.setTimer(100, () => void node.disk.put('x', 1));
    });
    await world.sleep(200);
    check('Rule', { what: 'it', expected: 1, found: 2, at });
  });
  expect(steps[0]).toBe('At 100 ms, keeper writes `"x"=1`.');
});

/** A keeper that gets the ids 6, 7 and 8, and gives up on each after a while. It writes nothing. */
async function givesUp(world: World) {
  const keeper = world.node('keeper', (node: Node<Copy>) => {
    const states = new Map<number, string>();
    node.onMessage((_, { value }) => void node.runtime.setTimer(50, () => void states.set(value, 'abort')));
    node.onDescribe(() => Object.fromEntries(Array.from(states, ([id, state]) => [`transaction ${id}`, state])));
    return { state: (id: number) => states.get(id) };
  });
  const sender = world.node('sender', (node: Node<Copy>) => ({
    send: (value: number) => node.send('keeper', { type: 'copy', value }),
  }));
  for (const id of [6, 7, 8]) {
    await world.client().call(sender, 'send', id);
    await world.sleep(100);
  }
  return keeper;
}

test('a story has the change of a field whose name has the inspected id', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = await givesUp(world);
    check('Rule', { what: 'it', expected: 'commit', found: at.inspect('state', 7), at });
  });
  expect(steps.join('\n')).toContain('sets transaction 7 to `abort`');
  expect(steps.join('\n')).not.toContain('transaction 8');
});

test('what an invariant inspects is not the topic of another check', async () => {
  const storyWith = async (inspectedId?: number): Promise<string[]> => {
    const { steps } = await failureOf(async (world) => {
      const at = await givesUp(world);
      if (inspectedId !== undefined) world.invariant(() => void at.inspect('state', inspectedId));
      // The invariant runs between these two events, at the moment of the check.
      await Promise.all([world.sleep(1), world.sleep(1)]);
      check('Rule', { what: 'it', expected: 1, found: 2, at });
    });
    return steps;
  };
  expect(await storyWith(7)).toEqual(await storyWith());
});

test('a story has the partition that the test has made, and the call whose value is missing', async () => {
  const { steps, story } = await failureOf(async (world) => {
    const [first, second] = world.nodes(2, 'peer', (node: Node<Copy>) => {
      const values: number[] = [];
      node.onMessage((_, { value }) => void values.push(value));
      return { add: (value: number) => node.send('peer 2', { type: 'copy', value }), read: () => values };
    });
    const client = world.client();
    const heal = world.partition([second!]);
    await client.call(first!, 'add', 100);
    await world.sleep(10);
    heal();
    for (let value = 101; value < 108; value++) await client.call(first!, 'add', value);
    await world.sleep(10);
    const expected = [100, 101, 102, 103, 104, 105, 106, 107];
    check('Copies', { what: 'the values', expected, found: second!.inspect('read'), at: second! });
  });
  expect(steps.slice(0, 2)).toEqual([
    'Peer 2 is cut off until 16 ms.',
    'Client 1 calls `add(100)` on peer 1, which answers `undefined`.',
  ]);
  expect(story.actors.map(({ name }) => name)).toEqual(['client 1', 'peer 1', 'peer 2']);
});

test('the first timer of a node that has done nothing since its start is not told as that start', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', (node) => void node.runtime.setTimer(100, () => void node.disk.put('x', 1)));
    await world.sleep(200);
    check('Rule', { what: 'it', expected: 1, found: 2, at });
  });
  expect(steps[0]).toBe('At 100 ms, keeper writes `"x"=1`.');
});

test('a change of a described field between two steps is a step', async () => {
  const { steps, story } = await failureOf(async (world) => {
    const at = world.node('keeper', (node: Node<Copy>) => {
      let owner = 0;
      node.onDescribe(() => ({ owner }));
      node.onMessage(() => void (owner = 0));
      return { take: (id: number) => (owner === 0 ? (owner = id) : owner) };
    });
    const other = world.node('other', (node: Node<Copy>) => ({
      free: () => node.send('keeper', { type: 'ping', value: 0 }),
    }));
    const client = world.client();
    await client.call(at, 'take', 5);
    await client.call(other, 'free');
    await world.sleep(10);
    check('Rule', { what: 'it', expected: 5, found: await client.call(at, 'take', 6), at });
  });
  const freeing = steps.indexOf('Keeper receives `ping: value 0` from other, and sets owner to `0`.');
  expect(story.steps[freeing]?.state?.['keeper']?.rows).toEqual({ owner: [{ text: '0' }] });
});

test('a restart is only one step, with the keys in the order in which it has read them', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', async (node) => {
      await node.disk.entries();
      return { add: (id: number) => node.disk.put(`n${id}`, id) };
    });
    for (const id of [9, 10]) await world.client().call(at, 'add', id);
    await at.restart();
    check('Rule', { what: 'it', expected: 10, found: 9, at });
  });
  expect(steps.filter((step) => step.includes('starts again'))).toEqual([
    'Keeper starts again, and reads `"n10"` and `"n9"`.',
  ]);
});

test('a story has the call that a node has acknowledged without a write before its crash', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', async (node) => {
      await node.disk.get('mode');
      return { setMode: (_: string) => 'ok', add: (id: number) => node.disk.put('n', id).then(() => 'ok') };
    });
    const client = world.client();
    await client.call(at, 'setMode', 'closed');
    await client.call(at, 'add', 1);
    await at.restart();
    check('Rule', { what: 'it', expected: 'refused', found: await client.call(at, 'add', 2), at });
  });
  expect(steps.join('\n')).toMatch(/calls `setMode\("closed"\)`[^]*finds no `"mode"`/);
});

/** An asker sends one message, and never answers a call. */
async function asksOnce(world: World, isDown: boolean): Promise<void> {
  const keeper = world.node('keeper', (node: Node<Copy>) => node.onMessage(() => undefined));
  const at = world.node('asker', (node: Node<Copy>) => ({
    ask: (value: number) => new Promise(() => value === 1 && node.send('keeper', { type: 'copy', value })),
  }));
  await world.sleep(1);
  if (isDown) keeper.crash();
  const found = await world.client().call(at, 'ask', 1);
  check('Progress', {
    what: 'it',
    expected: 'ok',
    found: isDown ? await world.client().call(at, 'ask', 2) : found,
    at,
  });
}

test('a story says who went silent after a loss, also if a later call waits behind it', async () => {
  expect((await failureOf((world) => asksOnce(world, true))).steps).toContain(
    '`copy: value 1` from asker to keeper is lost, because that node is down. ' +
      'Asker sends nothing to keeper afterwards.',
  );
});

test('a story does not blame the receiver of a message whose sender never tries again', async () => {
  expect((await failureOf((world) => asksOnce(world, false))).steps).toContain(
    'Keeper receives `copy: value 1` from asker. Asker gets no reply, and sends nothing to keeper afterwards.',
  );
});

test('a story has the inspection that has thrown, with its argument', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', () => ({ stored: (key: string) => new Map<string, string>().get(key)!.length }));
    await world.sleep(1);
    at.inspect('stored', 'x');
  });
  expect(steps.at(-2)).toBe('The test calls `stored("x")` of keeper.');
});

test('a message that has changed its receiver twice is told twice, and neither step is minor', async () => {
  const { story } = await failureOf(async (world) => {
    let count = 0;
    const at = world.node('keeper', (node: Node<Copy>) => node.onMessage(() => node.disk.put(`n${++count}`, count)));
    world.node('sender', (node: Node<Copy>) => {
      for (const ms of [10, 20]) node.runtime.setTimer(ms, () => node.send('keeper', { type: 'copy', value: 7 }));
    });
    await world.sleep(50);
    check('Rule', { what: 'it', expected: 1, found: count, at });
  });
  expect(story.steps.filter(({ say, isMinor }) => say.includes('receives') && !isMinor).map(({ say }) => say)).toEqual([
    'Keeper receives `copy: value 7` from sender, and writes `"n1"=1`.',
    'Keeper receives `copy: value 7` from sender once more, and writes `"n2"=2`.',
  ]);
});

test('a story tells that the test has moved a clock and wiped a disk', async () => {
  const { steps } = await failureOf(async (world) => {
    const at = world.node('keeper', async ({ disk }) => {
      const value = await disk.get('value');
      return { set: () => disk.put('value', 1), get: () => value };
    });
    const client = world.client();
    at.setClock(500);
    await client.call(at, 'set');
    at.wipe();
    await world.sleep(5);
    await world.heal();
    check('Rule', { what: 'it', expected: 1, found: await client.call(at, 'get'), at });
  });
  expect(steps[0]).toBe('The test moves the clock of keeper forward by 500 ms.');
  expect(steps).toContain('The test wipes the disk of keeper while it is down.');
});

/** A clerk retries at a server, which repeats each value until a backup acks. The backup acks each value only once. */
function replicated(world: World) {
  const repeat = async (node: Node<Copy>, to: string, value: number, acks: Set<number>): Promise<void> => {
    while (!acks.has(value)) {
      node.send(to, { type: 'copy', value });
      await node.runtime.sleep(20);
    }
  };
  world.node('backup', (node: Node<Copy>) => {
    let last = 0;
    node.onMessage(
      (from, { value }) => void (value !== last && node.send(from, { type: 'ack', value: (last = value) })),
    );
  });
  world.node('server', (node: Node<Copy>) => {
    const acks = new Set<number>();
    let last = 0;
    node.onDescribe(() => ({ last }));
    node.onMessage(async (from, { type, value }) => {
      if (type === 'ack') acks.add(value);
      if (value === last) return;
      await repeat(node, 'backup', (last = value), acks);
      node.send(from, { type: 'ack', value });
    });
  });
  const clerk = world.node('clerk', (node: Node<Copy>) => {
    const acks = new Set<number>();
    node.onMessage((_, { value }) => void acks.add(value));
    return { set: (value: number) => repeat(node, 'server', value, acks).then(() => 'ok') };
  });
  return { clerk, client: world.client() };
}

test('a call that waits behind an earlier one has the message that is still repeated for that', async () => {
  const { steps } = await failureOf(async (world) => {
    const { clerk, client } = replicated(world);
    world.intercept((_, from) => (from === 'backup' ? 'drop' : undefined));
    await client.call(clerk, 'set', 7);
    check('Progress', { what: 'it', expected: 'ok', found: await client.call(clerk, 'set', 7) });
  });
  expect(steps).toContainEqual(expect.stringMatching(/ackup receives `copy: value 7` .* time, and sends nothing/));
});

test('a story has the lost question that a waiting node never repeats', async () => {
  const { steps } = await failureOf(async (world) => {
    world.intercept(() => 'drop');
    world.node('keeper', () => ({}));
    const at = world.node('asker', (node: Node<Copy>) => node.send('keeper', { type: 'ping', value: 7 }));
    await world.eventually('Progress', { what: 'it', expected: 1, found: () => 0, withinMs: 100, at });
  });
  expect(steps).toContainEqual(expect.stringContaining('Asker sends nothing to keeper afterwards.'));
});

/** A keeper gets some texts, and forgets the last one whenever a message arrives. */
async function forgets(world: World): Promise<void> {
  const texts = ['ann', 'bob', 'eve'];
  const at = world.node('keeper', (node: Node<Copy>) => {
    const kept: string[] = [];
    node.onDescribe(() => ({ kept: kept.join() }));
    node.onMessage(() => void kept.pop());
    node.send('sender', { type: 'ping', value: 0 });
    return { add: (text: string) => void kept.push(text), read: () => kept };
  });
  const sender = world.node('sender', (node: Node<Copy>) => ({
    ping: () => node.send('keeper', { type: 'ping', value: 0 }),
  }));
  const client = world.client();
  for (const text of texts) await client.call(at, 'add', text);
  await client.call(sender, 'ping');
  await world.sleep(500);
  check('Rule', { what: 'the texts', expected: texts, found: at.inspect('read'), at });
}

test('a story that has the step that lost the value says nothing about silence', async () => {
  const told = (await failureOf(forgets)).steps.join('\n');
  expect(told).toContain('from sender, and sets kept to `ann,bob`');
  expect(told).not.toContain('sends nothing');
});
