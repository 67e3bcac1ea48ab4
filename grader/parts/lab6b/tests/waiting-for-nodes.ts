import { gradedTest } from '#grader/catalogue/define-test';
import { Draws } from '#grader/parts/scenarios/draws';
import { MANY, PADDING, among, padding } from '#harness/scenario/padding';
import { frozen } from '#harness/simulation/own-data';
import { loadCode } from '#grader/parts/scenarios/raft/scripted-node';
import { f1 } from '#grader/parts/scenarios/references';
import { check, checkEqual } from '#harness/scenario/check';
import { purpose } from '#harness/simulation/choices/choices';
import type { Modules } from '#harness/simulation/modules';
import type { SchemaLease } from '#kit/sql/schema-lease';
import { returns } from '#harness/trace/facts';

/** Table 7 was last changed in schema version 5. In these cases, each node's lease expires at 1,000 ms. */
const TABLE = { id: 7, version: 5 };
const CURRENT: SchemaLease = { node: 'a', version: 5, older: {}, expiresAtMs: 1_000 };
const COMMIT_MS = 300;

const LEASES = purpose('sql: leases of nodes');
const DRAWN_CASES = 200;

const CASES: readonly (readonly [what: string, lease: Partial<SchemaLease>, nowMs: number, isBehind: boolean])[] = [
  ['uses version 5', {}, 500, false],
  ['uses version 9, which has changed other tables', { version: 9 }, 500, false],
  ['uses version 4', { version: 4 }, 500, true],
  ['uses version 1', { version: 1 }, 500, true],
  [
    'uses version 9, and has an open transaction that writes the table as of version 4',
    { version: 9, older: { 7: 4 } },
    500,
    true,
  ],
  [
    'uses version 9, and has an open transaction that writes another table as of version 1',
    { version: 9, older: { 8: 1 } },
    500,
    false,
  ],
  ['uses version 9, and older has version 5 for the table', { version: 9, older: { 7: 5 } }, 500, false],
  [
    'uses version 4. Its lease expired 1 ms ago, and a commit that it had started can still take effect',
    { version: 4 },
    1_001,
    true,
  ],
  ['uses version 4. Its lease expired 300 ms ago', { version: 4 }, 1_300, true],
  ['used version 4. Its lease expired 301 ms ago', { version: 4 }, 1_301, false],
  ['has an open transaction as of version 4. Its lease expired 300 ms ago', { older: { 7: 4 } }, 1_300, true],
  ['had an open transaction as of version 4. Its lease expired 301 ms ago', { older: { 7: 4 } }, 1_301, false],
];

type NodesBehind = Modules['#labs/lab6b/nodes-behind']['nodesBehind'];

export const waitingForNodes = gradedTest('lab6b', 'waiting-for-nodes', {
  title: 'A table waits for the nodes that can still write it with an older definition, and for no others',
  points: 8,
  seeds: 2,
  settings: [PADDING],
  recordsName: true,
  references: f1('section 3'),
  docsAnchor: 'waiting-for-nodes',
  async run(context) {
    const code = await loadCode(context);
    const notes = code.subject('leases');
    // Each call is a case of its own, with other nodes and another clock.
    const call: NodesBehind = (...args) =>
      code
        .fresh()
        .load('#labs/lab6b/nodes-behind')
        .nodesBehind(...args);
    let nodesBehind = amongOthers(call, padding(context, 'other leases'));
    const expect = (leases: readonly SchemaLease[], nowMs: number, behind: readonly string[], lead: string): void => {
      notes.call(
        () => `nodesBehind(table ${TABLE.id} of version ${TABLE.version}, ${JSON.stringify(leases)}, ${nowMs} ms)`,
      );
      const found = nodesBehind(TABLE, leases, { nowMs, commitMs: COMMIT_MS }).map(({ node }) => node);
      notes.result(() => returns(printNodes(found)));
      checkEqual(printNodes(found), printNodes(behind), 'waiting for nodes', lead, undefined, () => ({
        unsafe: missesNode(behind, found),
      }));
    };
    for (const [what, changed, nowMs, isBehind] of CASES) {
      const lead = `Version 5 of the schema has changed a table. Node a ${what}. Expected nodesBehind to return`;
      expect([{ ...CURRENT, ...changed }], nowMs, isBehind ? ['a'] : [], lead);
    }
    const several = CASES.slice(0, 6).map(([, changed], i) => ({ ...CURRENT, ...changed, node: 'abcdef'[i]! }));
    expect(
      several,
      500,
      ['c', 'd', 'e'],
      `Of ${several.length} nodes, c, d and e can write the old definition. Expected`,
    );
    nodesBehind = amongOthers(call, padding(context, 'other leases in a random case', MANY));
    const draws = new Draws(context, LEASES);
    for (const _ of draws.steps('cases', DRAWN_CASES)) checkDrawn(nodesBehind, draws);
  },
});

/**
 * Checks random cases: several nodes with different leases, realistic clock times, and versions of one and two digits.
 */
function checkDrawn(nodesBehind: NodesBehind, draws: Draws): void {
  const table = { id: draws.oneOf([1, 10, 300]), version: draws.between(9, 11) };
  const times = { nowMs: 1_700_000_000_000 + draws.below(1_000), commitMs: draws.oneOf([0, 50, 30_000]) };
  const leases = Array.from({ length: draws.below(5) }, (_, i): SchemaLease => {
    const version = draws.between(8, 13);
    const tables = draws.some([1, 10, 11, 300], draws.below(4));
    const older = Object.fromEntries(tables.map((id) => [id, version - draws.between(1, 3)]));
    return {
      node: 'abcd'[i]!,
      version,
      older,
      expiresAtMs: times.nowMs - times.commitMs + draws.oneOf([-60_000, -1, 0, 1, 60_000]),
    };
  });
  const behind = expectedNodes(table, leases, times);
  const found = nodesBehind(table, leases.map(frozen), times).map(({ node }) => node);
  check(
    printNodes(found) === printNodes(behind),
    'waiting for nodes',
    () =>
      `Version ${table.version} of the schema has changed table ${table.id}. ` +
      `nowMs is ${times.nowMs}, and commitMs is ${times.commitMs}. ` +
      `Expected nodesBehind to return ${printNodes(behind)}, found ${printNodes(found)}. The leases:\n` +
      `${leases.map((lease) => `  ${JSON.stringify(lease)}`).join('\n')}`,
    () => ({ unsafe: missesNode(behind, found) }),
  );
}

/** The ids of the nodes that `nodesBehind` must return. */
export function expectedNodes(...[table, leases, times]: Parameters<NodesBehind>): readonly string[] {
  return leases
    .filter(({ expiresAtMs }) => times.nowMs <= expiresAtMs + times.commitMs)
    .filter(({ version, older }) => [version, older[table.id] ?? Infinity].some((used) => used < table.version))
    .map(({ node }) => node);
}

/**
 * Adds the leases of other nodes, which are up to date, died long ago, or are behind. The nodes of the case also write
 * other tables. The result has only the nodes of the case.
 */
function amongOthers(nodesBehind: NodesBehind, count: number): NodesBehind {
  if (count === 0) return nodesBehind;
  const otherTables = Object.fromEntries(Array.from({ length: Math.min(count, MANY) }, (_, i) => [400 + i, 1]));
  const names = Array.from({ length: count }, (_, i) => `other ${i}`);
  return (table, leases, times) => {
    const current = { version: table.version, older: {}, expiresAtMs: times.nowMs + 1 };
    const kinds = [
      current,
      { ...current, version: 1 },
      { ...current, version: 1, expiresAtMs: times.nowMs - times.commitMs - 1 },
    ];
    const others = names.map((node, i) => ({ node, ...kinds[i % kinds.length]! }));
    const own = leases.map((lease) =>
      lease.version === 1 ? lease : { ...lease, older: { ...otherTables, ...lease.older } },
    );
    const found = nodesBehind(table, Object.freeze(among(own, others, own.length > 1 ? 'around' : 'before')), times);
    const { other = [], ofCase = [] } = Object.groupBy(found, ({ node }) =>
      node.startsWith('other') ? 'other' : 'ofCase',
    );
    const what = `There are ${count} other leases, and every third one is valid and too old. Expected of these nodes`;
    checkEqual(other.length, Math.floor((count + 1) / 3), 'waiting for nodes', what);
    return ofCase;
  };
}

function printNodes(nodes: readonly string[]): string {
  return nodes.toSorted().join() || 'no node';
}

/** A node that nobody waits for can end up two states behind. A needless wait only costs time. */
function missesNode(behind: readonly string[], found: readonly string[]): boolean {
  return behind.some((node) => !found.includes(node));
}
