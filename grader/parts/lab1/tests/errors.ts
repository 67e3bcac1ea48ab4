import { gradedTest, testCase } from '#grader/catalogue/define-test';
import type { RawNode } from '#cluster/raw-node';
import { check } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';
import { valueIn } from '#grader/parts/scenarios/store/simulated-raw-client';

import { AnsweredClient } from './answered-client';
import { PROPERTY, checkRejected, expectErrorResponse, put } from './expect-error';
import { withLastingResponses } from './lasting-responses';
import { startedNode } from './padded-store';

export const refusalsChangeNothing = gradedTest('lab1', 'refusals-change-nothing', {
  title: 'If the column family is unknown or the key is too large, a request returns an error and changes nothing',
  points: 4,
  seeds: 5,
  references: '',
  docsAnchor: 'errors',
  casesAreParts: false,
  async cases(context) {
    const { store, node } = await startedNode(context);
    const client = new AnsweredClient(context, store, PROPERTY);
    await client.put('kept', 'as it was');
    const long = new Uint8Array(MAX_KEY_BYTES + 1);
    return [
      testCase('A get or a scan accepts a key that is too large to write', () => readsLongKey(node, long)),
      testCase('An invalid batch or request fails with its error code, and changes nothing', () =>
        refusesInvalidInput(node, client, long),
      ),
      testCase('A key can have the maximum length, and a longer one is not cut', () => storesLongestKey(client, long)),
      testCase('A refused write does not make concurrent writes fail', () => sparesOtherWrites(node, client, long)),
    ];
  },
});

/** The limit on key length applies only to writes. Reading a longer key is not an error: the key does not exist. */
async function readsLongKey(node: RawNode, long: Uint8Array): Promise<void> {
  const get = await node.rawGet({ key: long, cf: '' });
  if (get.error === '') valueIn(get, `get of a key of ${long.length} bytes`);
  const inventsValue = get.error === '' && !get.notFound;
  check(
    get.error === '' && get.notFound,
    'answers',
    () =>
      `get of a key of ${long.length} bytes: expected notFound, because only writes limit the length of keys; ` +
      `found ${printObject(get)}.`,
    () => ({ unsafe: inventsValue }),
  );
  const scan = await node.rawScan({ startKey: long, limit: 1, cf: '' });
  check(
    scan.error === '',
    'answers',
    () =>
      `scan from a key of ${long.length} bytes: expected no error, because only writes limit the length of keys; ` +
      `found ${printObject(scan)}.`,
  );
}

/** Each batch changes the key "kept" before its invalid operation. A batch is atomic, so "kept" must not change. */
async function refusesInvalidInput(node: RawNode, client: AnsweredClient, long: Uint8Array): Promise<void> {
  const remove = (cf: string, key: Uint8Array): WriteOperation => ({ type: 'delete', cf, key });
  const refuse = (code: string, what: string, ...batch: WriteOperation[]): Promise<void> =>
    checkRejected(code, what, () => node.storage.write(batch));
  const [putKept, removeKept] = [put('default', bytesOf('kept')), remove('default', bytesOf('kept'))];
  const putUnknown = put('nobody', bytesOf('k'));
  await refuse('UnknownColumnFamily', 'a batch whose last operation names an unknown family', putKept, putUnknown);
  await refuse('UnknownColumnFamily', 'a delete from an unknown family', removeKept, remove('Default', bytesOf('k')));
  await refuse('KeyTooLarge', 'a batch whose last key is too large', putKept, put('default', long));
  await refuse('KeyTooLarge', 'a delete of a key that is too large', removeKept, remove('default', long));
  await expectRefusals(withLastingResponses(node), long);
  const refused = await node.rawGet({ key: bytesOf('kept'), cf: 'nobody' });
  check(
    refused.error !== '' && !refused.notFound,
    'missing and empty',
    () =>
      'get from an unknown family: expected an error and notFound false, because only an answer says that a ' +
      `key does not exist; found ${printObject(refused)}.`,
  );
  // All batches and requests above were refused, so none of them may have changed "kept".
  await client.expectScan('', 100, [['kept', 'as it was']]);
}

async function storesLongestKey(client: AnsweredClient, long: Uint8Array): Promise<void> {
  await client.put(long.subarray(1), 'the longest key');
  await client.expectGet(long.subarray(1), 'the longest key');
  // A get of the overlong key must not truncate it and return the value of its prefix.
  await client.expectGet(long, undefined);
  await client.expectScan(long, 1, [['kept', 'as it was']]);
}

/** A solution may join concurrent writes into one batch, but their callers have nothing to do with each other. */
async function sparesOtherWrites(node: RawNode, client: AnsweredClient, long: Uint8Array): Promise<void> {
  await expectNeighboursDone(node, client, [put('nobody', bytesOf('k'))], 'UnknownColumnFamily');
  await expectNeighboursDone(node, client, [put('default', long)], 'KeyTooLarge');
}

async function expectNeighboursDone(
  { storage }: RawNode,
  client: AnsweredClient,
  refused: readonly WriteOperation[],
  code: string,
): Promise<void> {
  const write = async (key: string): Promise<string> =>
    storage.write([{ type: 'put', cf: 'default', key: bytesOf(key), value: bytesOf(code) }]).then(
      () => 'done',
      (error: unknown) => String(error),
    );
  const [first, second, , third] = await Promise.all([
    write('first'),
    write('second'),
    checkRejected(code, 'one of several writes at the same time', () => storage.write(refused)),
    write('third'),
  ]);
  const found = [first, second, third].filter((outcome) => outcome !== 'done');
  const message = (): string =>
    `three valid writes at the same time as one that is refused with ${code}: expected that each completes; ` +
    `found: ${found.join('; ')}.`;
  check(found.length === 0, PROPERTY, message);
  for (const key of ['first', 'second', 'third']) await client.expectGet(key, code);
}

/** Names that resemble one of the four column families, and names of properties that every JavaScript object has. */
const UNKNOWN_FAMILIES = [
  'nobody',
  'Default',
  'LOCK',
  ' write',
  'lock ',
  'def',
  'defaults',
  'constructor',
  '__proto__',
] as const;

async function expectRefusals(node: RawNode, long: Uint8Array): Promise<void> {
  const [key, value] = [bytesOf('kept'), bytesOf('changed')];
  for (const cf of UNKNOWN_FAMILIES) {
    const expectUnknown = (what: string, request: () => Promise<{ error: string }>): Promise<void> =>
      expectErrorResponse('UnknownColumnFamily', `${what} the unknown family "${cf}"`, request);
    await expectUnknown('get from', () => node.rawGet({ key, cf }));
    await expectUnknown('get of a long key from', () => node.rawGet({ key: long, cf }));
    await expectUnknown('put to', () => node.rawPut({ key, value, cf }));
    await expectUnknown('delete from', () => node.rawDelete({ key, cf }));
    for (const limit of [3, 0])
      await expectUnknown(`scan with limit ${limit} of`, () => node.rawScan({ startKey: key, limit, cf }));
  }
  await expectErrorResponse('KeyTooLarge', 'put of a key that is too large', () =>
    node.rawPut({ key: long, value, cf: '' }),
  );
  await expectErrorResponse('KeyTooLarge', 'delete of a key that is too large', () =>
    node.rawDelete({ key: long, cf: '' }),
  );
}
