/** Goal: `next` shows a hint only if it is about what failed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';

import { topicsOf } from './failure-topics';
import { findSection } from './page-section';

const page = readFileSync(join(PROJECT_ROOT, 'docs', 'lab1.md'), 'utf8');

function hintFor(anchor: string, rule: string, message: string, isCrash = false): string | undefined {
  return findSection(page, anchor, { topics: topicsOf({ rule, message }), isCrash })?.hint;
}

test.each([
  [
    'a TypeKVError that is thrown instead of answered',
    /^Which errors does the caller/,
    hintFor(
      'errors',
      'named errors',
      'get: expected a response whose error begins with "UnknownColumnFamily: ", found that the request throws ' +
        'the error "UnknownColumnFamily: there is no column family "x"".\nThe call that failed:',
    ),
  ],
  [
    'a TypeKVError that ends the run',
    /^Which errors does the caller/,
    hintFor(
      'errors',
      'exception',
      'The error "UnknownColumnFamily: there is no column family "x"" was thrown, and nothing caught it.\n' +
        '    at rawGet (labs/lab1/raw-api.ts:3:1)',
      true,
    ),
  ],
  [
    'an empty column family that is refused',
    /^Which column family does an empty cf/,
    hintFor(
      'requests',
      'last put',
      'put "a": expected no error, found the error "UnknownColumnFamily: there is no column family \\"\\"".',
    ),
  ],
  [
    'an empty column family that is refused by an error that ends the run',
    /^Which column family does an empty cf/,
    hintFor(
      'requests',
      'exception',
      'The error "UnknownColumnFamily: there is no column family """ was thrown, and nothing caught it.\n' +
        '    at rawPut (labs/lab1/raw-api.ts:3:1)',
      true,
    ),
  ],
  [
    'an empty column family that is refused over gRPC',
    /^Which column family does an empty cf/,
    hintFor(
      'grpc',
      'exception',
      'Error: 3 INVALID_ARGUMENT: UnknownColumnFamily: there is no column family "" for call at',
      true,
    ),
  ],
  [
    'a read after the reader was closed that ends the run',
    /^When your code closes the reader/,
    hintFor(
      'requests',
      'exception',
      'The error "ReaderClosed: the reader is closed" was thrown, and nothing caught it.\n' +
        '    at rawGet (labs/lab1/raw-api.ts:3:1)',
      true,
    ),
  ],
  [
    'a reader that stays open',
    /^In how many ways can a request leave/,
    hintFor(
      'readers',
      'closed reader',
      'after gets: expected no open snapshots or iterators of the engine, found 8 snapshots.',
    ),
  ],
  [
    'another family that is refused',
    /^Follow the key, the value and the column family/,
    hintFor('requests', 'last put', 'found the error "UnknownColumnFamily: there is no column family \\"raft\\"".'),
  ],
  [
    'a reader that is no snapshot',
    /^Which line of your code decides the moment/,
    hintFor('readers', 'snapshot', 'the reader: expected "old", found "new".'),
  ],
  [
    'the order of a batch',
    /^Does the engine receive the operations/,
    hintFor('atomicity', 'changes of a batch', 'get "a": expected "2", found "1".'),
  ],
])('the hint for %s is about it', (_, expected, hint) => {
  expect(hint).toMatch(expected);
});

test('there is no hint for another error that was thrown', () => {
  const message = 'TypeError: x\n    at rawGet (labs/lab1/raw-api.ts:3:1)';
  expect(hintFor('requests', 'exception', message, true)).toBeUndefined();
});
