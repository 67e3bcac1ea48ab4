/**
 * Goal: well-known assignments that need control of the network or of machines fit `typekv/lab`. Each test shows the
 * hard point of one assignment, with a tiny right solution and a wrong one.
 */
/* eslint-disable @typescript-eslint/no-explicit-any -- the tiny protocols declare no messages */
import { NO_ANSWER, type Node, type World, check } from '#grader/lab/index';
import { brokenProperty } from '#grader/lab/testing/run-in-world';

function sendToOthers(node: Node<any>, message: object): void {
  for (const to of node.group) if (to !== node.name) node.send(to, message);
}

test('a broadcast on a slow network keeps its budget of messages unless every node repeats it', async () => {
  const run = (floods: boolean) =>
    brokenProperty(async (world) => {
      world.network({ latencyMs: 100 });
      const nodes = world.nodes(5, 'node', (node) => {
        let isKnown = false;
        node.onMessage(() => {
          if (floods && !isKnown) sendToOthers(node, { type: 'news' });
          isKnown = true;
        });
        return { broadcast: () => sendToOthers(node, { type: 'news' }), isKnown: () => isKnown };
      });
      await world.client().call(nodes[0]!, 'broadcast');
      await world.eventually('Delivery', {
        what: 'it',
        expected: true,
        found: () => nodes[4]!.inspect('isKnown'),
        withinMs: 110,
      });
      check('Budget', {
        what: 'messages',
        expected: 'at most 8',
        found: world.countMessages('news'),
        holds: (n) => n <= 8,
      });
    });
  expect([await run(false), await run(true)]).toEqual([undefined, 'Budget']);
});

test('a grow-only counter converges on a lossy network only if it sends its state again and again', async () => {
  const run = (rounds: number) =>
    brokenProperty(async (world) => {
      world.network({ loss: 0.3 });
      const nodes = world.nodes(3, 'replica', (node) => {
        const counts: Record<string, number> = { [node.name]: 1 };
        node.onMessage((from, { count }) => void (counts[from] = Math.max(counts[from] ?? 0, count)));
        for (let round = 1; round <= rounds; round++)
          node.runtime.setTimer(10 * round, () => sendToOthers(node, { type: 'state', count: counts[node.name] }));
        return { read: () => Object.values(counts).reduce((sum, count) => sum + count) };
      });
      const found = () => nodes.map((node) => node.inspect('read'));
      await world.eventually('Convergence', { what: 'the sums', expected: [3, 3, 3], found, withinMs: 300 });
    }, 5);
  expect([await run(20), await run(1)]).toEqual([undefined, 'Convergence']);
});

test('an acceptor of Paxos that crashes at its answer keeps its promise only if it has stored it', async () => {
  const run = (stores: boolean) =>
    brokenProperty(async (world) => {
      const acceptor = world.node('acceptor', async (node) => {
        let promised = (await node.disk.get<number>('promised')) ?? 0;
        node.onMessage(async (from, { ballot }) => {
          if (ballot <= promised) return;
          promised = ballot;
          if (stores) await node.disk.put('promised', ballot);
          node.send(from, { type: 'promise', ballot });
        });
      });
      const proposer = world.node('proposer', (node) => ({
        prepare: (ballot: number) => node.send('acceptor', { type: 'prepare', ballot }),
      }));
      const stop = world.intercept(({ type }) => (type === 'promise' ? acceptor.crash() : undefined));
      await world.client().call(proposer, 'prepare', 2);
      await world.sleep(20);
      stop();
      await world.heal();
      await world.client().call(proposer, 'prepare', 1);
      await world.sleep(20);
      check('Promises', { what: 'the promises', expected: 1, found: world.countMessages('promise') });
    });
  expect([await run(true), await run(false)]).toEqual([undefined, 'Promises']);
});

test('a snapshot of Chandy and Lamport has all money under varying latencies if it records the channel', async () => {
  const bank = (recordsChannel: boolean) => (node: Node<any>) => {
    let [balance, recorded, isOpen] = [10, 0, false];
    const record = (): void => {
      [recorded, isOpen] = [balance, true];
      sendToOthers(node, { type: 'marker' });
    };
    node.onMessage((_, { type }) => {
      if (type === 'marker' && recorded === 0) record();
      if (type === 'marker') isOpen = false;
      else [balance, recorded] = [balance + 1, recorded + Number(isOpen && recordsChannel)];
    });
    const pay = (): void => {
      balance--;
      sendToOthers(node, { type: 'coin' });
    };
    return { pay, record, recorded: () => recorded };
  };
  const run = (recordsChannel: boolean) =>
    brokenProperty(async (world) => {
      world.network({ latencyMs: [1, 200] });
      const [a, b] = world.nodes(2, 'bank', bank(recordsChannel));
      const client = world.client();
      for (const at of [a!, b!, a!, b!]) await client.call(at, 'pay');
      await client.call(a!, 'record');
      await client.call(a!, 'pay');
      await world.sleep(500);
      check('Money', {
        what: 'the sum',
        expected: 20,
        found: Number(a!.inspect('recorded')) + Number(b!.inspect('recorded')),
      });
    }, 10);
  expect([await run(true), await run(false)]).toEqual([undefined, 'Money']);
});

describe("Dynamo's quorums", () => {
  const replica = (versionOf: (node: Node, known: number) => number) => async (node: Node<any>) => {
    let stored = (await node.disk.get<{ version: number; value: string }>('x')) ?? { version: 0, value: '' };
    const keep = async (next: typeof stored): Promise<void> => {
      if (next.version > stored.version) await node.disk.put('x', (stored = next));
    };
    node.onMessage((_, { record }) => keep(record));
    const put = async (value: string): Promise<void> => {
      const record = { version: versionOf(node, stored.version), value };
      sendToOthers(node, { type: 'store', record });
      await keep(record);
    };
    return { put, get: () => stored.value };
  };
  const counting = replica((_, known) => known + 1);

  test('a write at a replica whose clock is behind is lost if the clock orders the writes', async () => {
    const run = (start: typeof counting) =>
      brokenProperty(async (world) => {
        const [a, b] = world.nodes(2, 'replica', start);
        a!.setClock(5000);
        await world.client().call(a!, 'put', 'old');
        await world.sleep(10);
        await world.client().call(b!, 'put', 'new');
        check('Last write', { what: 'the value', expected: 'new', found: b!.inspect('get') });
      });
    expect([await run(counting), await run(replica(({ runtime }) => runtime.now()))]).toEqual([
      undefined,
      'Last write',
    ]);
  });

  test('a replica with a wiped disk has lost a write that survives a crash', async () => {
    const run = (fault: 'crash' | 'wipe') =>
      brokenProperty(async (world) => {
        const [a] = world.nodes(2, 'replica', counting);
        await world.client().call(a!, 'put', 'kept');
        a![fault]();
        await world.heal();
        check('Repair', { what: 'the value', expected: 'kept', found: a!.inspect('get') });
      });
    expect([await run('crash'), await run('wipe')]).toEqual([undefined, 'Repair']);
  });
});

test('the members of SWIM detect a node that stays down through random crashes and the healing', async () => {
  const member = (node: Node<any>) => {
    const heardAt = new Map(node.group.map((name) => [name, node.runtime.now()]));
    node.onMessage((from) => void heardAt.set(from, node.runtime.now()));
    const ping = (): void => {
      for (const to of node.group) node.send(to, { type: 'ping' });
      node.runtime.setTimer(20, ping);
    };
    ping();
    return { failed: () => node.group.filter((name) => node.runtime.now() - heardAt.get(name)! > 100) };
  };
  const body = (fault: 'stop' | 'crash') => async (world: World) => {
    const [a, , c] = world.nodes(3, 'member', member);
    await world.sleep(0);
    c![fault]();
    await world.underFaults({ forMs: 200 }, () => world.sleep(200));
    await world.sleep(150);
    check('Detection', { what: 'the failed members', expected: ['member 3'], found: a!.inspect('failed') });
    await c!.restart();
    check('Rejoining', {
      what: 'it',
      expected: 'an answer',
      found: c!.inspect('failed'),
      holds: (n) => n !== NO_ANSWER,
    });
  };
  const run = (fault: 'stop' | 'crash') => brokenProperty(body(fault), 10, { faults: ['crash', 'crash after send'] });
  expect([await run('stop'), await run('crash')]).toEqual([undefined, 'Detection']);
});

test('the replicas of PBFT agree under a primary that lies only if they wait for a quorum of prepares', async () => {
  type Message = { type: 'pre-prepare' | 'prepare'; value: string };
  const replica = (quorum: number) => (node: Node<Message>) => {
    const prepares: string[] = [];
    let own = '';
    node.onMessage((_, { type, value }) => {
      prepares.push(value);
      if (type === 'pre-prepare') sendToOthers(node, { type: 'prepare', value: (own = value) });
    });
    const prepared = () => (prepares.filter((value) => value === own).length >= quorum ? [own] : []);
    return { propose: (value: string) => sendToOthers(node, { type: 'pre-prepare', value }), prepared };
  };
  const run = (quorum: number) =>
    brokenProperty(async (world) => {
      const [primary, ...backups] = world.nodes(4, 'replica', replica(quorum));
      world.intercept<Message>((message, from, to) =>
        from === primary!.name && to === 'replica 4' ? { replace: { ...message, value: 'evil' } } : undefined,
      );
      await world.client().call(primary!, 'propose', 'good');
      await world.sleep(50);
      check('Agreement', {
        what: 'it',
        expected: new Set(['good']),
        found: new Set(backups.flatMap((at) => at.inspect('prepared') as string[])),
      });
    });
  expect([await run(2), await run(1)]).toEqual([undefined, 'Agreement']);
});
