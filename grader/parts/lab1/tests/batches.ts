import { printBoth } from '#harness/checkers/difference';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import { similarKeysUpTo, sortedDistinct } from '#grader/parts/scenarios/awkward-data';
import { checkBytes } from '#harness/scenario/check';
import type { ScenarioContext } from '#harness/scenario/context';
import { PADDING } from '#harness/scenario/padding';
import { alwaysUnsafe } from '#harness/verdict/cause';
import { bytesOf, equalBytes, printBytes } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { checkScan, firstDifference } from '#grader/parts/scenarios/store/check-scan';
import { type Data, dataBytes } from '#grader/parts/scenarios/store/simulated-raw-client';

import { AnsweredClient } from './answered-client';
import { handlesManyItems } from './many-items';
import { startedNode } from './padded-store';

export const batchInOrder = gradedTest('lab1', 'batch-in-order', {
  title: 'The changes in a batch take effect in order. If a batch changes a key twice, the last change wins',
  points: 3,
  seeds: 5,
  settings: [PADDING],
  references: '',
  docsAnchor: 'atomicity',
  cases: () => [
    testCase('If a batch changes a key twice, the last change wins', lastChangeWins),
    testCase('A batch keeps similar keys apart, in each column family', changesSimilarKeys),
    testCase('A large batch follows the same rules, and many requests get right answers', handlesManyItems, {
      onlyWith: PADDING,
    }),
  ],
});

async function lastChangeWins(context: ScenarioContext): Promise<void> {
  const { store, node } = await startedNode(context);
  const client = new AnsweredClient(context, store, 'changes of a batch');
  await node.storage.write([]);
  await node.storage.write([put('again', 'before')]);
  await node.storage.write([
    put('twice', 'first'),
    put('gone', 'for a moment'),
    put('twice', 'last'),
    remove('again'),
    put('gone', 'in another family', 'lock'),
    remove('gone'),
    put('again', 'after'),
  ]);
  await client.expectGet('twice', 'last');
  await client.expectGet('gone', undefined);
  await client.expectGet('again', 'after');
  await client.expectGet('gone', 'in another family', 'lock');
  await client.expectScan('', 10, [
    ['again', 'after'],
    ['twice', 'last'],
  ]);
}

const PAIRS = similarKeysUpTo(MAX_KEY_BYTES);
const KEYS = sortedDistinct(PAIRS.flat());
/** The keys that occur only as the second key of a pair. (A key can be in several pairs.) */
const SECOND_KEYS = KEYS.filter((key) => !PAIRS.some(([first]) => equalBytes(first, key)));

const FAMILIES = ['write', 'raft'] as const;

/** Each batch changes both keys of each pair, in two families. */
async function changesSimilarKeys(context: ScenarioContext): Promise<void> {
  const { store, node } = await startedNode(context);
  const client = new AnsweredClient(context, store, 'changes of a batch');
  const inBoth = (change: (cf: string) => WriteOperation[]): WriteOperation[] => FAMILIES.flatMap(change);
  await node.storage.write(inBoth((cf) => KEYS.map((key) => put(key, `first in ${cf}`, cf))));
  for (const cf of FAMILIES) await expectAll(client, cf, KEYS, `first in ${cf}`, 'put both');
  await node.storage.write(
    inBoth((cf) => KEYS.map((key) => (SECOND_KEYS.includes(key) ? put(key, `second in ${cf}`, cf) : remove(key, cf)))),
  );
  for (const cf of FAMILIES) await expectAll(client, cf, SECOND_KEYS, `second in ${cf}`, 'deleted or put each');
}

/**
 * @param keys the keys that must exist, in ascending order
 * @param batch describes what the last batch did with the keys of each pair
 */
async function expectAll(
  client: AnsweredClient,
  cf: string,
  keys: readonly Uint8Array[],
  value: string,
  batch: string,
): Promise<void> {
  const entries = keys.map((key) => ({ key, value: bytesOf(value) }));
  const found = await client.scan('', 2 * PAIRS.length, cf);
  if (firstDifference(found, entries) === undefined) return;
  // Check the gets first: if they succeed, a later failure can be attributed to the scan.
  for (const pair of PAIRS)
    for (const [i, key] of pair.entries()) {
      const names = printBoth(...pair, printBytes);
      const what = `A batch has ${batch} of the keys ${names.join(' and ')}. get ${cf}/${names[i]}`;
      const exists = keys.some((other) => equalBytes(other, key));
      checkBytes(
        (await client.get(key, cf)) ?? undefined,
        exists ? bytesOf(value) : undefined,
        'changes of a batch',
        what,
        alwaysUnsafe,
      );
    }
  checkScan(found, entries, 'scan', `scan ${cf} from "", limit ${2 * PAIRS.length}; gets find all of these keys`);
}

function put(key: Data, value: string, cf = 'default'): WriteOperation {
  return { type: 'put', cf, key: dataBytes(key), value: bytesOf(value) };
}

function remove(key: Data, cf = 'default'): WriteOperation {
  return { type: 'delete', cf, key: dataBytes(key) };
}
