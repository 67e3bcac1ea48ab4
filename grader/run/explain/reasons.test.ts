import { EDITION } from '#grader/catalogue/course';
import type { Cause } from '#harness/verdict/cause';

import { type FailureOfTest, groupByReason } from './reasons';

const failure = (testId: string, property: string, verdict: FailureOfTest['verdict'] = 'violation'): FailureOfTest => ({
  testId,
  verdict,
  property,
});

const stub = (name: string): Cause => ({ kind: 'stub', name });

const idsOf = (failures: readonly FailureOfTest[]): string[][] =>
  groupByReason(failures, (each) => each, EDITION).map((group) => group.map(({ testId }) => testId));

test('failures of the same property have one reason, in the order of the catalogue', () => {
  const failures = [
    failure('lab2b/crashes', 'applied state'),
    failure('lab2b/partitions', 'applied state'),
    failure('lab2b/everything', 'log on disk'),
  ];
  expect(idsOf(failures)).toEqual([['lab2b/partitions', 'lab2b/crashes'], ['lab2b/everything']]);
});

test('the reasons are ordered by part, then by task, and the most basic one of a task comes first', () => {
  const failures = [
    failure('lab2aa/higher-term', 'terms'),
    failure('lab1/concurrent-requests', 'liveness', 'stuck'),
    failure('lab1/concurrent-requests', 'linearizability'),
    failure('lab1/concurrent-requests-in-crashes', 'durability'),
    failure('lab1/delete', 'delete'),
    failure('lab1/binary-data', 'exception', 'crash'),
    failure('lab1/missing-and-empty', 'does not load', 'crash'),
    { ...failure('lab1/buffers-are-copies', 'not implemented', 'crash'), cause: stub('rawDelete') },
    { ...failure('lab1/scan-bounds', 'not implemented', 'crash'), cause: stub('rawScan') },
    failure('lab1/acknowledged-survives-crash', 'last put'),
    failure('lab2aa/explored-elections', 'election safety'),
    failure('lab2aa/simulated-elections', 'leader append-only'),
    failure('lab1/real-grpc', 'checker budget', 'unknown'),
  ];
  expect(
    groupByReason(failures, (each) => each, EDITION).map(([first]) => `${first!.testId}: ${first!.property}`),
  ).toEqual([
    'lab1/acknowledged-survives-crash: last put',
    'lab1/scan-bounds: not implemented',
    'lab1/buffers-are-copies: not implemented',
    'lab1/missing-and-empty: does not load',
    'lab1/delete: delete',
    'lab1/concurrent-requests-in-crashes: durability',
    'lab1/binary-data: exception',
    'lab1/concurrent-requests: linearizability',
    'lab1/concurrent-requests: liveness',
    'lab1/real-grpc: checker budget',
    'lab2aa/higher-term: terms',
    'lab2aa/explored-elections: election safety',
    'lab2aa/simulated-elections: leader append-only',
  ]);
});

test('if everything is implemented, the most basic failure of a part comes first, whatever its task is', () => {
  const failures = [
    failure('lab1/column-families-apart', 'column families'),
    failure('lab1/acknowledged-survives-crash', 'durability'),
    failure('lab1/delete', 'delete'),
  ];
  expect(idsOf(failures)).toEqual([
    ['lab1/delete'],
    ['lab1/column-families-apart'],
    ['lab1/acknowledged-survives-crash'],
  ]);
});

test('a violated property that names the wrong state comes before a later failed assertion of the solution', () => {
  const failures = [
    failure('lab2ab/backtracking', 'assertion', 'crash'),
    failure('lab2ab/commit-bounds', 'commit'),
    failure('lab2ab/simulated-replication', 'liveness', 'stuck'),
  ];
  expect(groupByReason(failures, (each) => each, EDITION).map(([first]) => first!.property)).toEqual([
    'commit',
    'assertion',
    'liveness',
  ]);
});

/** A failure with a property of its own, so that only its data can put it into a group. */
function caused(test: string, cause: Cause, name = 'get', line = 1): FailureOfTest {
  return { ...failure(`lab1/${test}`, test), cause, stack: [{ name, method: name, file: 'a.ts', line }] };
}

test('a wrong response is one reason, whichever test asked for it', () => {
  const failures = [
    caused('put-then-get', { kind: 'unexpected error', name: 'Stopped' }),
    caused('delete', { kind: 'unexpected error', name: 'Stopped' }, 'scan'),
    caused('real-grpc', { kind: 'unexpected error', name: 'NotStarted' }),
    caused('binary-data', { kind: 'malformed response', name: 'value' }),
    caused('batch-in-order', { kind: 'malformed response', name: 'value' }),
  ];
  expect(groupsIn(failures)).toEqual(['batch-in-order binary-data', 'delete put-then-get', 'real-grpc']);
});

function groupsIn(failures: readonly FailureOfTest[]): string[] {
  return idsOf(failures)
    .map((ids) => ids.sort().join(' ').replaceAll('lab1/', ''))
    .sort();
}

test('two endless loops are two reasons, and a loop that is not known is identified by its function', () => {
  const kind = 'endless loop';
  const failures = [
    caused('put-then-get', { kind }, 'write', 8),
    caused('delete', { kind }, 'write', 9),
    caused('scan-bounds', { kind }, 'rawScan', 9),
    caused('binary-data', { kind, name: 'a.ts:7' }, 'write', 8),
    caused('real-grpc', { kind, name: 'a.ts:7' }, 'flush', 20),
    caused('batch-in-order', { kind, name: 'a.ts:11' }, 'write', 12),
  ];
  expect(groupsIn(failures)).toEqual(['batch-in-order', 'binary-data real-grpc', 'delete put-then-get', 'scan-bounds']);
});

test('each line that throws an error or lacks an await is a reason, and a leaked reader is only one', () => {
  const alike = { property: 'any' };
  const failures = [
    { ...caused('put-then-get', { kind: 'programming error' }, 'get', 3), ...alike },
    { ...caused('delete', { kind: 'programming error' }, 'get', 4), ...alike },
    caused('binary-data', { kind: 'missing await' }),
    caused('real-grpc', { kind: 'missing await' }),
    { ...caused('closed-reader', { kind: 'open reader' }, 'reader'), property: 'any' },
    { ...caused('scan-bounds', { kind: 'open reader' }, 'scan'), property: 'any' },
  ];
  expect(groupsIn(failures)).toEqual(['binary-data real-grpc', 'closed-reader scan-bounds', 'delete', 'put-then-get']);
});

test('a broken invariant comes before a measurement, and so does a run that does not end', () => {
  const failures = [
    failure('lab5d/few-messages', 'messages per command'),
    failure('lab5d/few-syncs', 'syncs per command'),
    failure('lab5d/one-client', 'liveness', 'stuck'),
    failure('lab5d/steady', 'committed before applied'),
  ];
  expect(idsOf(failures).flat()).toEqual(['lab5d/steady', 'lab5d/one-client', 'lab5d/few-messages', 'lab5d/few-syncs']);
});

test('a simple case comes before a special one, unless a failing test is about the property that it violates', () => {
  const simple = failure('lab4c/resolve-locks', 'rollback');
  const special = failure('lab4c/resolve-meanwhile', 'reading and latching');
  expect(idsOf([special, simple]).flat()).toEqual(['lab4c/resolve-locks', 'lab4c/resolve-meanwhile']);
  const inPassing = failure('lab2ab/conflicts', 'backtracking');
  const about = failure('lab2ab/backtracking', 'backtracking');
  expect(idsOf([inPassing, about]).flat()).toEqual(['lab2ab/backtracking', 'lab2ab/conflicts']);
});
