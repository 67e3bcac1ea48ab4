import { bytesOf } from '#kit/bytes';
import {
  Action,
  CheckTxnStatusResponse,
  CommitResponse,
  GetResponse,
  KvPair,
  PrewriteResponse,
  ScanResponse,
} from '#kit/wire/kvrpc';

import type { DescribedMethod } from './describe-requests';
import { describeResponse } from './describe-responses';
import { aborted, locked } from './key-errors';
import { WriteKind } from './write';

const a = bytesOf('a');
const error = locked(a, { primary: a, startTimestamp: 5n, ttlMs: 3000, kind: WriteKind.Put });
const LOCKED = '"a" is locked by transaction 5, primary key "a", TTL 3000 ms';

test.each<[DescribedMethod, object, string]>([
  ['kvGet', GetResponse.create({ value: bytesOf('1') }), '"1"'],
  ['kvGet', GetResponse.create({ notFound: true }), 'not found'],
  ['kvGet', GetResponse.create({ error }), LOCKED],
  ['kvPrewrite', PrewriteResponse.create({}), 'prewritten'],
  ['kvPrewrite', PrewriteResponse.create({ minCommitTs: 8n }), 'prewritten, commit at 8 or later'],
  ['kvPrewrite', PrewriteResponse.create({ onePcCommitTs: 8n }), 'committed at 8'],
  ['kvPrewrite', PrewriteResponse.create({ errors: [error] }), LOCKED],
  ['kvCommit', CommitResponse.create({}), 'committed'],
  ['kvCommit', CommitResponse.create({ error: aborted('too late') }), 'abort: too late'],
  [
    'kvScan',
    ScanResponse.create({ pairs: [KvPair.create({ key: a }), KvPair.create({ key: a, error })] }),
    `2 keys: "a", ${LOCKED}`,
  ],
  ['kvScan', ScanResponse.create({}), 'no keys'],
  ['kvCheckTxnStatus', CheckTxnStatusResponse.create({ commitVersion: 8n }), 'committed at 8'],
  ['kvCheckTxnStatus', CheckTxnStatusResponse.create({ lockTtl: 100 }), 'locked, TTL 100 ms'],
  [
    'kvCheckTxnStatus',
    CheckTxnStatusResponse.create({ action: Action.LockNotExistRollback }),
    'rolled back, because it had no lock',
  ],
])('%s: %#', (method, response, text) => {
  expect(describeResponse(method, response)).toBe(text);
});

test('an error of the region is not described here', () => {
  expect(describeResponse('kvGet', { regionError: {} })).toBeUndefined();
});
