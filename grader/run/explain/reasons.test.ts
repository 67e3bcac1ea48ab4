import { type FailureOfTest, groupByReason } from './reasons';

const failure = (
  testId: string,
  property: string,
  message: string,
  verdict: FailureOfTest['verdict'] = 'violation',
): FailureOfTest => ({
  testId,
  verdict,
  property,
  message,
});

const idsOf = (failures: readonly FailureOfTest[]): string[][] =>
  groupByReason(failures, (each) => each).map((group) => group.map(({ testId }) => testId));

test('failures that differ only in numbers and quoted texts have one reason, in the order of the catalogue', () => {
  const failures = [
    failure('lab2b/crashes', 'applied state', 'store 2 at 12 ms: found "a", expected "b"\nmore'),
    failure('lab2b/partitions', 'applied state', 'store 3 at 9 ms: found "c", expected ""'),
    failure('lab2b/everything', 'log on disk', 'store 2 at 12 ms: found "a", expected "b"'),
  ];
  expect(idsOf(failures)).toEqual([['lab2b/partitions', 'lab2b/crashes'], ['lab2b/everything']]);
});

test('the reasons are ordered by part, then by task, and the most basic one of a task comes first', () => {
  const failures = [
    failure('lab2aa/higher-term', 'terms', 'a'),
    failure('lab1/concurrent-requests', 'liveness', 'No event is left.', 'stuck'),
    failure('lab1/concurrent-requests', 'linearizability', 'no order explains it'),
    failure('lab1/concurrent-requests-in-crashes', 'durability', 'a put is lost'),
    failure('lab1/delete', 'delete', 'found it'),
    failure('lab1/binary-data', 'exception', 'TypeError', 'crash'),
    failure('lab1/missing-and-empty', 'does not load', 'raw-api.ts does not compile', 'crash'),
    failure('lab1/buffers-are-copies', 'not implemented', 'not implemented yet: lab1: rawDelete', 'crash'),
    failure('lab1/scan-bounds', 'not implemented', 'not implemented yet: lab1: rawScan', 'crash'),
    failure('lab1/acknowledged-survives-crash', 'linearizability', 'x'),
    failure('lab2aa/explored-elections', 'election safety', 'two leaders'),
    failure('lab2aa/simulated-elections', 'leader append-only', 'an entry changed'),
    failure('lab1/real-grpc', 'checker budget', 'no answer', 'unknown'),
  ];
  expect(groupByReason(failures, (each) => each).map(([first]) => `${first!.testId}: ${first!.property}`)).toEqual([
    'lab1/acknowledged-survives-crash: linearizability',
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
    failure('lab1/column-families-apart', 'column families', 'found "in lock"'),
    failure('lab1/acknowledged-survives-crash', 'durability', 'a put is lost'),
    failure('lab1/delete', 'delete', 'found it'),
  ];
  expect(idsOf(failures)).toEqual([
    ['lab1/delete'],
    ['lab1/column-families-apart'],
    ['lab1/acknowledged-survives-crash'],
  ]);
});

test('a violated property that names the wrong state comes before a later failed assertion of the solution', () => {
  const failures = [
    failure('lab2ab/backtracking', 'assertion', 'the entry at 5 was discarded', 'crash'),
    failure('lab2ab/commit-bounds', 'commit', 'Expected commit index 3, found 5.'),
    failure('lab2ab/simulated-replication', 'liveness', 'No event is left.', 'stuck'),
  ];
  expect(groupByReason(failures, (each) => each).map(([first]) => first!.property)).toEqual([
    'commit',
    'assertion',
    'liveness',
  ]);
});

test('a wrong response is one reason, whichever test asked for it', () => {
  const found = 'expected a response with bytes in value and a boolean in notFound, found';
  const failures = [
    failure(
      'lab1/put-then-get',
      'last put',
      'put "a": expected a response whose error is the empty string, found the error "Stopped: x".',
    ),
    failure(
      'lab1/delete',
      'delete',
      'scan from "", limit 3: expected a response whose error is the empty string, found the error "Stopped: x".',
    ),
    failure('lab1/real-grpc', 'exception', 'RequestError: Stopped: x\n    at call (cluster/client.ts:1:2)', 'crash'),
    failure('lab1/binary-data', 'answers', `get 0x00… (256 bytes): ${found} { error: '', value: 1 }.`),
    failure('lab1/batch-in-order', 'answers', `get "a": ${found} {\n  error: ''\n}.`),
  ];
  expect(idsOf(failures)).toEqual([
    ['lab1/put-then-get', 'lab1/delete', 'lab1/real-grpc'],
    ['lab1/binary-data', 'lab1/batch-in-order'],
  ]);
});

test('two endless loops are two reasons, and so are two lines that throw the same error', () => {
  const spin = (test: string, place: string, loop = '') =>
    failure(`lab1/${test}`, 'spinning', `It used 10 s.${loop} Stack:\n    at ${place}`, 'crash');
  const begins = (line: number): string => ` The loop that begins at storage.ts:${line} does not end.`;
  const thrown = (test: string, line: number) =>
    failure(`lab1/${test}`, 'exception', `TypeError: x\n    at get (a.ts:${line}:1)`, 'crash');
  const failures = [
    spin('put-then-get', 'write (storage.ts:8)'),
    spin('delete', 'write (storage.ts:9)'),
    spin('scan-bounds', 'rawScan (api.ts:9)'),
    spin('binary-data', 'write (storage.ts:8)', begins(7)),
    spin('scan-is-one-moment', 'flush (storage.ts:20)', begins(7)),
    spin('batch-in-order', 'write (storage.ts:12)', begins(11)),
    thrown('closed-reader', 3),
    thrown('real-grpc', 4),
  ];
  expect(idsOf(failures)).toEqual([
    ['lab1/put-then-get', 'lab1/delete'],
    ['lab1/binary-data', 'lab1/scan-is-one-moment'],
    ['lab1/scan-bounds'],
    ['lab1/closed-reader'],
    ['lab1/batch-in-order'],
    ['lab1/real-grpc'],
  ]);
});

test('a reader that stays open and an endless loop are one reason each, whichever tests notice them', () => {
  const open = (test: string, what: string): FailureOfTest =>
    failure(
      `lab1/${test}`,
      'closed reader',
      `${what}. A reader was opened here and not closed:\n    at ${test} (a.ts:1:1)`,
    );
  const loop = 'The loop that begins at a.ts:7 does not end.';
  const failures = [
    open('closed-reader', 'found 2 snapshots'),
    open('other-errors-pass-through', 'found it open'),
    failure('lab1/scan-bounds', 'liveness', `No end after 9 events. ${loop}`, 'stuck'),
    failure('lab1/real-grpc', 'spinning', `It used 10 s. ${loop} Stack:\n    at scan (a.ts:8)`, 'crash'),
  ];
  expect(idsOf(failures)).toEqual([
    ['lab1/closed-reader', 'lab1/other-errors-pass-through'],
    ['lab1/scan-bounds', 'lab1/real-grpc'],
  ]);
});

test('a broken invariant comes before a measurement, and so does a run that does not end', () => {
  const failures = [
    failure('lab5d/few-messages', 'messages per command', 'found 4024'),
    failure('lab5d/few-syncs', 'syncs per command', 'found 1252'),
    failure('lab5d/one-client', 'liveness', 'No event is left.', 'stuck'),
    failure('lab5d/steady', 'committed before applied', 'store 2 applies entry 3'),
  ];
  expect(idsOf(failures).flat()).toEqual(['lab5d/steady', 'lab5d/one-client', 'lab5d/few-messages', 'lab5d/few-syncs']);
});

test('a simple case comes before a special one, unless a failing test is about the property that it violates', () => {
  const simple = failure('lab4c/resolve-locks', 'rollback', 'a record is missing');
  const special = failure('lab4c/resolve-meanwhile', 'reading and latching', 'found an error');
  expect(idsOf([special, simple]).flat()).toEqual(['lab4c/resolve-locks', 'lab4c/resolve-meanwhile']);
  const inPassing = failure('lab2ab/conflicts', 'backtracking', 'entries are missing');
  const about = failure('lab2ab/backtracking', 'backtracking', 'the follower is behind');
  expect(idsOf([inPassing, about]).flat()).toEqual(['lab2ab/backtracking', 'lab2ab/conflicts']);
});
