import { gradedTest } from '#grader/catalogue/define-test';
import type { RawNode } from '#cluster/raw-node';
import { check } from '#harness/scenario/check';
import { printObject } from '#harness/scenario/print-object';
import { bytesOf } from '#kit/bytes';
import type { WriteOperation } from '#kit/engine';
import { MAX_KEY_BYTES } from '#kit/limits';

import { AnsweredClient } from './answered-client';
import { PROPERTY, checkRejected, expectErrorResponse, put } from './expect-error';
import { withLastingResponses } from './lasting-responses';
import { startedNode } from '#grader/scenarios/store/raw-store';
import { valueIn } from '#grader/scenarios/store/simulated-raw-client';

const REFERENCES = '';

export const refusalsChangeNothing = gradedTest('lab1', 'refusals-change-nothing', {
  title: 'If the column family is unknown or the key is too large, a request returns an error and changes nothing',
  points: 4,
  seeds: 5,
  references: REFERENCES,
  docsAnchor: 'errors',
  async run(context) {
    const { store, node } = await startedNode(context);
    const client = new AnsweredClient(context, store, PROPERTY);
    await client.put('kept', 'as it was');
    const long = new Uint8Array(MAX_KEY_BYTES + 1);
    const overwrite = put('default', bytesOf('kept'));
    const remove = { type: 'delete', cf: 'default', key: bytesOf('kept') } as const;
    const refuse = (code: string, what: string, ...batch: WriteOperation[]): Promise<void> =>
      checkRejected(code, what, () => node.storage.write(batch));
    await expectReadsOfLongKeys(node, long);
    await refuse(
      'UnknownColumnFamily',
      'a batch whose last operation names an unknown family',
      overwrite,
      put('nobody', bytesOf('k')),
    );
    await refuse('UnknownColumnFamily', 'a delete from an unknown family', remove, {
      type: 'delete',
      cf: 'Default',
      key: bytesOf('k'),
    });
    await refuse('KeyTooLarge', 'a batch whose last key is too large', overwrite, put('default', long));
    const many = Array.from({ length: context.inputs.size('operations', 1_100) }, () => overwrite);
    await refuse(
      'KeyTooLarge',
      `a batch of ${many.length + 1} operations whose last key is too large`,
      ...many,
      put('default', long),
    );
    await refuse('KeyTooLarge', 'a delete of a key that is too large', remove, {
      type: 'delete',
      cf: 'default',
      key: long,
    });
    await expectRefusals(withLastingResponses(node), long);
    const refused = await node.rawGet({ key: bytesOf('kept'), cf: 'nobody' });
    check(
      refused.error !== '' && !refused.notFound,
      'missing and empty',
      () =>
        'get from an unknown family: expected an error and notFound false, because only an answer says that a ' +
        `key does not exist; found ${printObject(refused)}.`,
    );
    await client.expectScan('', 100, [['kept', 'as it was']]);
    await client.put(long.subarray(1), 'the longest key');
    await client.expectGet(long.subarray(1), 'the longest key');
    // A get of the overlong key must not truncate it and return the value of its prefix.
    await client.expectGet(long, undefined);
    await client.expectScan(long, 1, [['kept', 'as it was']]);
    await expectNeighboursDone(node, client, [put('nobody', bytesOf('k'))], 'UnknownColumnFamily');
    await expectNeighboursDone(node, client, [put('default', long)], 'KeyTooLarge');
  },
});

/** The limit on key length applies only to writes. Reading a longer key is not an error: the key does not exist. */
async function expectReadsOfLongKeys(node: RawNode, long: Uint8Array): Promise<void> {
  const get = await node.rawGet({ key: long, cf: '' });
  if (get.error === '') valueIn(get, `get of a key of ${long.length} bytes`);
  check(
    get.error === '' && get.notFound,
    'answers',
    () =>
      `get of a key of ${long.length} bytes: expected notFound, because only writes limit the length of keys; ` +
      `found ${printObject(get)}.`,
    () => ({ unsafe: get.error === '' }),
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

/** Checks that a rejected write does not make concurrent writes of other callers fail. */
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
    await expectErrorResponse('UnknownColumnFamily', `get from the unknown family "${cf}"`, () =>
      node.rawGet({ key, cf }),
    );
    await expectErrorResponse('UnknownColumnFamily', `get of a long key from the unknown family "${cf}"`, () =>
      node.rawGet({ key: long, cf }),
    );
    await expectErrorResponse('UnknownColumnFamily', `put to the unknown family "${cf}"`, () =>
      node.rawPut({ key, value, cf }),
    );
    await expectErrorResponse('UnknownColumnFamily', `delete from the unknown family "${cf}"`, () =>
      node.rawDelete({ key, cf }),
    );
    for (const limit of [3, 0])
      await expectErrorResponse('UnknownColumnFamily', `scan with limit ${limit} of the unknown family "${cf}"`, () =>
        node.rawScan({ startKey: key, limit, cf }),
      );
  }
  await expectErrorResponse('KeyTooLarge', 'put of a key that is too large', () =>
    node.rawPut({ key: long, value, cf: '' }),
  );
  await expectErrorResponse('KeyTooLarge', 'delete of a key that is too large', () =>
    node.rawDelete({ key: long, cf: '' }),
  );
}
