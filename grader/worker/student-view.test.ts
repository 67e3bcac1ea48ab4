import { join } from 'node:path';

import { stackFramesIn } from '#harness/trace/stack-frame';
import type { TraceEvent } from '#harness/trace/trace';

import { lastCallOf } from './last-call';
import { type StudentViewOptions, studentView } from './student-view';

const root = join(process.cwd(), 'project');
const solution = [join(root, 'labs', 'lab1')];
const frame = (path: string): string => `    at work (${join(root, path)}:3:1)`;
const own = `    at work (${join('project', 'labs/lab1/raw-api.ts')}:3:1)`;

const ANY = { verdict: 'violation', property: 'any', message: 'any' } as const;
const view = (message: string, options: StudentViewOptions, error?: string): string =>
  studentView({ ...ANY, message, error }, options).message;

test('a failed call becomes the cause and the stack of a failure, unless the failure has another cause', () => {
  const refused = [{ error: 'ReaderClosed: x', message: 'x', stack: frame('labs/lab1/raw-api.ts'), isHidden: true }];
  expect(studentView(ANY, { root, solution, refused })).toMatchObject({
    cause: { kind: 'unexpected error', name: 'ReaderClosed' },
    stack: [{ name: 'work', file: 'project/labs/lab1/raw-api.ts', line: 3 }],
  });
  const cause = { kind: 'open reader' } as const;
  expect(studentView({ ...ANY, cause }, { root, solution, refused })).toMatchObject({ cause, stack: undefined });
});

test('the stack of a failure has no frame of a test, which may be hidden', () => {
  const stack = stackFramesIn([frame('tests/hidden.ts'), frame('labs/lab1/raw-api.ts')].join('\n'));
  const files = studentView({ ...ANY, stack }, { root, solution }).stack!.map(({ file }) => file);
  expect(files).toEqual(['project/labs/lab1/raw-api.ts']);
});

test('of a stack, only the frames of the solution are shown', () => {
  const message = [
    'TypeError: x',
    frame('kit/engine.ts'),
    frame('labs/lab1/raw-api.ts'),
    frame('cluster/raw-node.ts'),
  ].join('\n');
  expect(view(message, { root, solution })).toBe(`TypeError: x\n${own}`);
});

test('an engine error that arrives as text, or without the stack of its caller, names the call of the solution', () => {
  const stack = [frame('harness/simulation/disk/simulated-engine.ts'), frame('labs/lab1/raw-api.ts')].join('\n');
  const message = 'there is no column family ""';
  const refused = [{ error: `UnknownColumnFamily: ${message}`, message, stack, isHidden: false }];
  const options = { root, solution, refused };
  expect(view('any', options, refused[0]!.error)).toBe(`any\nThe call that failed:\n${own}`);
  expect(view(`any\n${frame('kit/engine.ts')}`, options, `TypeKVError: ${message}`)).toBe(
    `any\nThe call that failed:\n${own}`,
  );
  // A message may mention an error that the failure is not about.
  expect(view(refused[0]!.error, options)).toBe(refused[0]!.error);
});

test('an error that earlier requests got at several lines names none of them', () => {
  const message = 'there is no column family "nobody"';
  const at = (file: string, isOld: boolean) => ({
    error: message,
    message,
    stack: frame(file),
    isHidden: false,
    isOld,
  });
  const shown = (isOld: boolean): string => {
    const refused = [at('labs/lab1/raw-api.ts', isOld), at('labs/lab1/standalone-storage.ts', true)];
    return view('any', { root, solution, refused }, message);
  };
  expect([shown(true), shown(false)]).toEqual(['any', expect.stringContaining('raw-api.ts')]);
});

test('a wrong result directly after a failed call names this call, if the solution hid its error', () => {
  const refused = [
    {
      error: 'ReaderClosed: open a new one',
      message: 'open a new one',
      stack: frame('labs/lab1/raw-api.ts'),
      isHidden: true,
    },
  ];
  const expected = `found nothing\nThe last call to the engine failed: ReaderClosed: open a new one\n${own}`;
  expect(view('found nothing', { root, solution, refused })).toBe(expected);
  expect(view('found nothing', { root, solution, refused: [{ ...refused[0]!, isHidden: false }] })).toBe(
    'found nothing',
  );
});

test('a wrong result after a request that was answered too early names the request and its write', () => {
  const earlyAnswer = {
    request: 'put "a"="1"',
    stack: [frame('kit/engine.ts'), frame('labs/lab1/raw-api.ts')].join('\n'),
  };
  const text = view('get "a": found nothing', { root, solution, earlyAnswer });
  expect(text).toMatch(
    /^get "a": found nothing\nput "a"="1" was answered before its write had completed\. .*\n {4}at work \(/,
  );
  expect(text).toContain(own);
  expect(view(`TypeError: x\n${frame('labs/lab1/raw-api.ts')}`, { root, solution, earlyAnswer })).toBe(
    `TypeError: x\n${own}`,
  );
});

test('an error in given code without a line of the solution names what the solution did last', () => {
  const thrown = `TypeError: data.slice is not a function\n${frame('grader/parts/scenarios/group.ts')}`;
  const after = view(thrown, { root, solution, lastCall: 'node 2: propose "x", returns 3@2' });
  expect(after).toMatch(
    /^TypeError: data\.slice is not a function\n.* The last call before it: node 2: propose "x", returns 3@2$/,
  );
  const lastCalls = [frame('cluster/store.ts'), [frame('harness/engine.ts'), frame('labs/lab1/raw-api.ts')].join('\n')];
  expect(view(thrown, { root, solution, lastCalls })).toMatch(/ Its last call before it:\n {4}at work \(/);
  // The message of a violation is complete, so no calls are added to it.
  expect(view('found nothing', { root, solution, lastCalls, lastCall: 'x' })).toBe('found nothing');
});

test('the last call of a test is named as the test names the node', () => {
  const event = (actor: string, kind: TraceEvent['kind'], data: object): TraceEvent =>
    ({ at: 0, actor, kind, data }) as TraceEvent;
  const trace = [
    event('store 7', 'subject', { name: 'node 1' }),
    event('store 7', 'call', { what: 'tick' }),
    event('store 7', 'result', { what: 'returns' }),
    event('store 7', 'call', { what: 'propose "x"' }),
  ];
  expect(lastCallOf(trace)).toBe('node 1: propose "x"');
  expect(lastCallOf([...trace, event('store 7', 'result', { what: 'returns 3@2' })])).toBe(
    'node 1: propose "x", returns 3@2',
  );
  expect(lastCallOf([])).toBeUndefined();
});

test('a frame in a helper is a frame of the solution', () => {
  const message = ['TypeError: x', frame('labs/util.ts'), frame('labs/lab1/raw-api.ts')].join('\n');
  expect(view(message, { root, solution: [...solution, join(root, 'labs', 'util.ts')] })).toBe(
    `TypeError: x\n    at work (${join('project', 'labs/util.ts')}:3:1)\n${own}`,
  );
});
