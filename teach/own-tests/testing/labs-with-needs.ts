/** A course whose labs build on other parts: `shards` on the own lab `replication`, and `sessions` on lab2a. */

const COURSE = `timezone: UTC
labs: [replication, { folder: shards, needs: [replication] }, { folder: sessions, needs: [lab2a] }]
assignments:
  first: { parts: [replication] }
  second: { parts: [shards] }
  third: { parts: [sessions] }
`;

const REPLICA = `import type { Node } from 'typekv/kit/node';

/** @given */
export const COPIES = 2;
export type Copy = { type: 'copy'; key: string; value: number };
export interface Replica {
  put(request: { key: string; value: number }): string;
  get(key: string): number | null;
}

export function startReplica(node: Node<Copy>): Replica {
  const values = new Map<string, number>();
  node.onMessage((_, { key, value }) => void values.set(key, value));
  return {
    put({ key, value }) {
      for (const name of node.group) node.send(name, { type: 'copy', key, value });
      return 'ok';
    },
    get: (key) => values.get(key) ?? null,
  };
}
`;

const REPLICATION_TESTS = `import { check, test } from 'typekv/lab';
import { COPIES, startReplica } from './solution/replica';

test('Each replica gets a put', { id: 'copies', seeds: 1 }, async (world) => {
  const replicas = world.nodes(COPIES, 'replica', startReplica);
  await world.client().call(replicas[0]!, 'put', { key: 'a', value: 1 });
  await world.sleep(20);
  for (const at of replicas) check('Copies', { what: 'a', expected: 1, found: at.inspect('get', 'a'), at });
});
`;

const SHARD = `import { type Copy, type Replica, startReplica } from '#labs/replication/replica';
import type { Node } from 'typekv/kit/node';

export function startShard(node: Node<Copy>, ownKey: string): Replica {
  const replica = startReplica(node);
  return { ...replica, put: (request) => (request.key === ownKey ? replica.put(request) : 'wrong shard') };
}
`;

const SHARDS_TESTS = `import { COPIES } from '#labs/replication/replica';
import { check, test } from 'typekv/lab';
import { startShard } from './solution/shard';

test('A shard replicates only its own keys', { id: 'own-keys', seeds: 1 }, async (world) => {
  const client = world.client();
  for (const own of ['a', 'b']) {
    const group = world.nodes(COPIES, own, (node) => startShard(node, own));
    for (const key of ['a', 'b']) await client.call(group[0]!, 'put', { key, value: 1 });
    await world.sleep(20);
    const at = group.at(-1)!;
    for (const key of ['a', 'b'])
      check('Shards', { what: key, expected: key === own ? 1 : null, found: at.inspect('get', key), at });
  }
});
`;

const SERVER = `import type { Node } from 'typekv/kit/node';
import { startRaft } from 'typekv/kit/raft/start-raft';

export type Append = { client: string; sequence: number; text: string };
export interface Server {
  append(request: Append): Promise<string | null>;
}

export async function startServer(node: Node): Promise<Server> {
  let value = '';
  const sessions = new Map<string, { sequence: number; answer: string }>();
  const waiting = new Map<number, (term: number, answer: string) => void>();
  const raft = await startRaft<Append>(node, {
    apply({ client, sequence, text }, { index, term }) {
      const isNew = sequence > (sessions.get(client)?.sequence ?? 0);
      if (isNew) sessions.set(client, { sequence, answer: (value += text) });
      waiting.get(index)?.(term, sessions.get(client)!.answer);
    },
  });
  return {
    async append(request) {
      const entry = raft.propose(request);
      if (entry === undefined) return null;
      return new Promise((resolve) =>
        waiting.set(entry.index, (term, answer) => resolve(term === entry.term ? answer : null)),
      );
    },
  };
}
`;

const SESSIONS_TESTS = `import { check, test } from 'typekv/lab';
import { startServer } from './solution/server';

const faults = ['crash', 'crash after send', 'partition', 'loss', 'duplication', 'reordering'] as const;

test('A repeated append counts once', { id: 'once', seeds: 5, faults }, async (world) => {
  const servers = world.nodes(3, 'server', startServer);
  const client = world.client();
  let expected = '';
  const append = async (sequence: number): Promise<void> => {
    const request = { client: client.name, sequence, text: String(sequence % 10) };
    for (let i = 0; ; i++) {
      const found = await client.call(servers[i % 3]!, 'append', request);
      if (typeof found === 'string') return check('Once', { what: 'the value', expected, found });
    }
  };
  const appendTwice = async (step: number): Promise<void> => {
    expected += step % 10;
    await append(step);
    await append(step);
  };
  await world.underFaults({ forMs: 1000 }, () => client.repeat(10, appendTwice));
  for (const server of servers) await server.restart();
  await appendTwice(11);
});
`;

/** The files by their paths, for `writeCourse`. */
export const LABS_WITH_NEEDS: Readonly<Record<string, string>> = {
  'course.yml': COURSE,
  'replication/lab.md': '# Replication\n\n## Copies\n',
  'replication/solution/replica.ts': REPLICA,
  'replication/tests.ts': REPLICATION_TESTS,
  'shards/lab.md': '# A sharded store\n\n## Shards\n',
  'shards/solution/shard.ts': SHARD,
  'shards/tests.ts': SHARDS_TESTS,
  'sessions/lab.md': '# Client sessions\n\n## Once\n',
  'sessions/solution/server.ts': SERVER,
  'sessions/tests.ts': SESSIONS_TESTS,
};
