/** Stores that avoid the problem of lab7b must fail a gate. Then they earn no points. */
import type { SimulatedTest } from '#grader/catalogue/graded-test';
import { runScenario } from '#harness/scenario/run-scenario';
import { ofKind } from '#harness/trace/trace';
import { bytesOf, textOf } from '#kit/bytes';
import type { Node, Operation, Result, StartClient, StartServer } from '#kit/design/replicated-store';

import { tests } from './index';

interface Message {
  readonly type: 'request' | 'reply';
  readonly client: number;
  readonly sequence: number;
  readonly operation: Operation;
  readonly result?: Result;
}

interface Data {
  readonly values: Record<string, string>;
  readonly sessions: Record<number, Message>;
}

const noData = (): Data => ({ values: {}, sessions: {} });

function replyTo(request: Message, { values, sessions }: Data): Message {
  const { client, sequence, operation } = request;
  if (sequence <= (sessions[client]?.sequence ?? 0)) return sessions[client]!;
  const value = values[operation.key] ?? null;
  const result = operation.kind === 'get' ? value : operation.kind === 'cas' ? value === operation.expected : null;
  if (operation.kind !== 'get' && result !== false)
    values[operation.key] = (operation.kind === 'append' ? (value ?? '') : '') + operation.value;
  return (sessions[client] = { ...request, type: 'reply', result });
}

/** A client that sends its requests to `servers` until it has an answer. It also answers requests itself. */
function clientOf(servers: readonly number[]): StartClient<Message> {
  return (node: Node<Message>) => {
    const data = noData();
    let sequence = 0;
    let reply: Message | undefined;
    node.onMessage((from, message) => {
      if (message.type === 'request') node.send(from, replyTo(message, data));
      else if (message.sequence === sequence) reply = message;
    });
    return async (operation) => {
      sequence++;
      while (reply?.sequence !== sequence) {
        for (const server of servers) node.send(server, { type: 'request', client: node.id, sequence, operation });
        await node.runtime.sleep(50);
      }
      return reply.result ?? null;
    };
  };
}

function loneServer(hasDisk: boolean): StartServer<Message> {
  return async (node, engine) => {
    const key = bytesOf('data');
    const view = engine.snapshot();
    const stored = await view.get('default', key);
    view.close();
    const data = stored === undefined ? noData() : (JSON.parse(textOf(stored)) as Data);
    let written = Promise.resolve();
    node.onMessage((from, request) => {
      const reply = replyTo(request, data);
      const batch = [{ type: 'put', cf: 'default', key, value: bytesOf(JSON.stringify(data)) }] as const;
      written = written.then(async () => {
        if (hasDisk) await engine.write(batch, { sync: true });
        node.send(from, reply);
      });
    });
  };
}

const FIRST_CLIENT = 1001;

const relay: StartServer<Message> = (node) =>
  Promise.resolve(
    node.onMessage((_, message) => node.send(message.type === 'request' ? FIRST_CLIENT : message.client, message)),
  );

const ownData: StartClient<Message> = ({ id }) => {
  const data = noData();
  let sequence = 0;
  return (operation) =>
    Promise.resolve(replyTo({ type: 'request', client: id, sequence: ++sequence, operation }, data).result ?? null);
};

const CHEATS: readonly [string, StartServer<Message>, StartClient<Message>, string[]][] = [
  ['one server', loneServer(true), clientOf([1]), ['any-majority']],
  ['one server without a disk', loneServer(false), clientOf([1]), ['any-majority', 'power-loss']],
  ['one client that holds the data', relay, clientOf([1, 2, 3]), ['power-loss']],
  ['clients that keep their own data', relay, ownData, ['any-majority', 'power-loss']],
  ['clients that talk to each other', relay, clientOf([FIRST_CLIENT]), ['any-majority', 'power-loss']],
];

test.each(CHEATS)('a store with %s fails a gate', async (_, startServer, startClient, expected) => {
  const code = { instance: () => ({ load: <Exports>() => ({ startServer, startClient }) as Exports }) };
  const failed: string[] = [];
  for (const gate of tests.filter((test) => test.gate === true) as SimulatedTest[]) {
    const { failure } = await runScenario(gate, { seed: 1, code, keepEvents: false });
    expect(failure?.verdict).not.toBe('crash');
    if (failure !== undefined) failed.push(gate.id.replace('lab7b/', ''));
  }
  expect(failed).toEqual(expected);
});

test('a lost append names the request that has made it, and the get that misses it', async () => {
  const [startServer, startClient] = [loneServer(false), clientOf([1])];
  const code = { instance: () => ({ load: <Exports>() => ({ startServer, startClient }) as Exports }) };
  const gate = tests.find(({ id }) => id === 'lab7b/power-loss') as SimulatedTest;
  const { failure, trace } = await runScenario(gate, { seed: 1, code, keepEvents: true });
  const calls = (failure!.subject?.requests ?? []).map(
    ({ actor, operation }) =>
      ofKind(trace, 'invoke').find((each) => each.actor === actor && each.data.operation === operation)!.data.what,
  );
  expect(calls).toEqual([expect.stringMatching(/^append\(/), 'get("log")']);
  expect(failure!.message).toContain(calls[0]);
});
