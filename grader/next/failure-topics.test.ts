/** Goal: `next` shows a hint only if it is about what failed. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { PROJECT_ROOT } from '#grader/root';
import { type Cause, unexpectedError } from '#harness/verdict/cause';

import { topicsOf } from './failure-topics';
import { findSection } from './page-section';

const page = readFileSync(join(PROJECT_ROOT, 'docs', 'lab1.md'), 'utf8');

const STACK = [{ name: 'rawGet', method: 'rawGet', file: 'labs/lab1/raw-api.ts', line: 3 }];

function hintFor(anchor: string, rule: string, cause?: Cause): string | undefined {
  const topics = topicsOf({ rule, cause, stack: STACK });
  return findSection(page, anchor, { topics, isCrash: rule === 'exception' })?.hint;
}

const refused = (cf: string): Cause => unexpectedError(`UnknownColumnFamily: there is no column family "${cf}"`)!;
const uncaught = (cause: Cause): Cause => ({ ...cause, kind: 'uncaught error' });

test.each([
  [
    'a TypeKVError that is thrown instead of answered',
    /^Which errors does the caller/,
    hintFor('errors', 'named errors', { kind: 'error not returned' }),
  ],
  [
    'a TypeKVError that ends the run',
    /^Which errors does the caller/,
    hintFor('errors', 'exception', uncaught(refused('x'))),
  ],
  [
    'an empty column family that is refused',
    /^Which column family does an empty cf/,
    hintFor('requests', 'last put', refused('')),
  ],
  [
    'an empty column family that is refused by an error that ends the run',
    /^Which column family does an empty cf/,
    hintFor('requests', 'exception', uncaught(refused(''))),
  ],
  [
    'a read after the reader was closed that ends the run',
    /^When your code closes the reader/,
    hintFor('requests', 'exception', { kind: 'uncaught error', name: 'ReaderClosed' }),
  ],
  [
    'a reader that stays open',
    /^In how many ways can a request leave/,
    hintFor('readers', 'closed reader', { kind: 'open reader' }),
  ],
  [
    'another family that is refused',
    /^Follow the key, the value and the column family/,
    hintFor('requests', 'last put', refused('raft')),
  ],
  ['a reader that is no snapshot', /^Which line of your code decides the moment/, hintFor('readers', 'snapshot')],
  ['the order of a batch', /^Does the engine receive the operations/, hintFor('atomicity', 'changes of a batch')],
])('the hint for %s is about it', (_, expected, hint) => {
  expect(hint).toMatch(expected);
});

test('there is no hint for another error that was thrown', () => {
  expect(hintFor('requests', 'exception', { kind: 'programming error' })).toBeUndefined();
});
