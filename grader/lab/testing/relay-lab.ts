/** A tiny own lab for the tests of the debugger: a sender passes a number to a keeper, which stores it. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import type { ExtraTestFiles } from '#grader/catalogue/tests-of-edition';

/** The bug is in line 4: the keeper stores a wrong number. */
const SOLUTION = `export function start(node) {
  let kept = 0;
  node.onMessage(async (from, { value }) => {
    await node.disk.put('kept', { value: (kept = value + 1) });
  });
  node.onDescribe(() => ({ kept }));
  return { pass: (value) => node.send('keeper', { type: 'keep', value }), kept: () => kept };
}
`;

const TESTS = `import assert from 'node:assert/strict';
import { bytesOf } from 'typekv/kit/bytes';
import { check, test } from 'typekv/lab';
import { VALUE } from './helper';
import { start } from './solution/relay';

test('The keeper keeps the value', { id: 'keeps' }, async (world) => {
  const [sender, keeper] = ['sender', 'keeper'].map((name) => world.node(name, start));
  assert.equal(bytesOf('x').length, 1);
  await world.client().call(sender, 'pass', VALUE);
  await world.sleep(100);
  check('Keeping', { what: 'the value', expected: VALUE, found: keeper.inspect('kept'), at: keeper });
});

test('This test is wrong', { id: 'wrong' }, async (world) => {
  world.node('keeper', start);
  await world.sleep(10);
  world.noSuchMethod();
});
`;

const oneTest = (id: string, part: string): string =>
  `import { test } from 'typekv/lab';\ntest('${id}', { part: '${part}' }, (world) => world.sleep(1));\n`;

export const RELAY_FILES: ExtraTestFiles = {
  public: ['relay/tests.ts', 'needs-node.ts', 'of-lab1.ts'],
  hidden: ['hidden.ts'],
  sources: {
    'relay/tests.ts': TESTS,
    'relay/helper.ts': 'export const VALUE: number = 7;',
    'needs-node.ts': `import 'node:path';\n${oneTest('needs-node', 'relay')}`,
    'of-lab1.ts': oneTest('added', 'lab1'),
    'hidden.ts': `import './hidden-helper';\n${oneTest('top-secret', 'relay')}`,
    'hidden-helper.ts': "export const answer = 'top-secret';",
  },
  labs: [
    {
      name: 'relay',
      title: 'Relay',
      folder: 'relay',
      page: '# Relay\n\n## Keeping\n\nThe keeper keeps the value.\n',
      stubs: { 'relay.ts': 'export function start() {}', 'unused.ts': 'export {};' },
    },
  ],
};

/** Writes a solution with a bug into `folder`. */
export function writeRelaySolution(folder: string): void {
  mkdirSync(join(folder, 'relay'));
  writeFileSync(join(folder, 'relay', 'relay.ts'), SOLUTION);
}
