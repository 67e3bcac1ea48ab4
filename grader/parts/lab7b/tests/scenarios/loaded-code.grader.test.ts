/** Runs solutions of lab7b from files, through the grader's loader. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import type { CodeSource } from '#harness/simulation/code-source';
import { DesignGroup } from '#harness/scenario/design/design-group';
import { runScenario } from '#harness/scenario/run-scenario';
import type { Scenario } from '#harness/scenario/scenario';
import { shrink } from '#harness/shrinking/shrink';
import { folderForFile } from '#harness/testing/fixtures';
import { ModuleLoader } from '#harness/workers/loader/module-loader';

import { underFaults } from './under-faults';

const folder = folderForFile();

function codeOf(files: Readonly<Record<string, string>>): CodeSource {
  const part = mkdtempSync(join(folder, 'lab7b-'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(part, name), text);
  return new ModuleLoader({ root: PROJECT_ROOT, parts: new Map([['lab7b', part]]), requireShared: require });
}

test('servers and clients share no variable of a module, and a restart resets it', async () => {
  const code = codeOf({
    'starts.ts': 'export const starts: number[] = [];',
    'server.ts': `import { starts } from './starts';
      export async function startServer(node) {
        starts.push(node.id);
        node.onMessage((from) => node.send(from, { type: 'reply', starts }));
      }`,
    'client.ts': `import { starts } from './starts';
      export function startClient(node) {
        starts.push(node.id);
        return () => new Promise((resolve) => {
          node.onMessage((_, reply) => resolve(starts + ' and ' + reply.starts));
          node.send(1, { type: 'request' });
        });
      }`,
  });
  const seen: unknown[] = [];
  const scenario: Scenario = {
    id: 'shared state',
    faults: [],
    async run(context) {
      const group = new DesignGroup(context, 3);
      for (let round = 0; round < 2; round++) {
        group.start();
        await context.simulation.sleep(100);
        seen.push(await group.client().execute({ kind: 'get', key: 'x' }));
        for (const server of group.servers) server.crash('lost');
      }
    },
  };
  const { failure } = await runScenario(scenario, { seed: 1, code, keepEvents: false });
  expect({ failure, seen }).toEqual({ failure: undefined, seen: ['1001 and 1', '1002 and 1'] });
});

/** One server that keeps its data in memory. It is correct until it restarts. */
const FORGETFUL = {
  'server.ts': `export async function startServer(node) {
      const values = new Map();
      node.onMessage((from, { operation: { kind, key, value, expected } }) => {
        const old = values.get(key) ?? null;
        const result = kind === 'get' ? old : kind === 'cas' ? old === expected : null;
        if (kind !== 'get' && result !== false) values.set(key, (kind === 'append' ? (old ?? '') : '') + value);
        node.send(from, { type: 'reply', result });
      });
    }`,
  'client.ts': `export const startClient = (node) => (operation) => new Promise((resolve) => {
      node.onMessage((_, { result }) => resolve(result));
      node.send(1, { type: 'request', operation });
    });`,
};

test('a failure that a tactic finds replays with the same hash, and shrinks to one tactic', async () => {
  // These modules have no state. Loading them once makes the many short runs of shrinking cheap.
  const modules = codeOf(FORGETFUL).instance({ forbidden: () => undefined, output: () => undefined });
  const code = { instance: () => modules };
  const scenario: Scenario = { id: 'forgetful', faults: ['ambush'], run: underFaults(300, false) };
  const options = { seed: 1, code, keepEvents: true };
  const run = await runScenario(scenario, options);
  expect(run.failure?.property).toBe('linearizability');
  expect(run.faults.length).toBeGreaterThan(1);
  expect((await runScenario(scenario, { ...options, keepEvents: false })).traceHash).toBe(run.traceHash);

  const shrunk = await shrink({ scenario, code, run, maxEvents: 20_000 });
  expect(shrunk.run.failure?.property).toBe('linearizability');
  expect(shrunk.run.faults.map(({ kind }) => kind)).toEqual(['ambush']);
  expect(shrunk.run.events).toBeLessThan(run.events);
  const replay = await runScenario(scenario, { ...options, seed: shrunk.seed, variation: shrunk.variation });
  expect(replay.traceHash).toBe(shrunk.run.traceHash);
});
