import { join } from 'node:path';

import { CpuBudget } from '#harness/workers/pool/cpu-budget';
import type { Order } from '#harness/workers/pool/testing/obedient-worker';
import type { TaskEnd } from '#harness/workers/pool/pool-worker';
import { WorkerPool } from '#harness/workers/pool/worker-pool';
import { WorkerProcess } from '#harness/workers/pool/worker-process';

type Pool = WorkerPool<Order, number, string>;

const options = {
  script: join(__dirname, 'testing', 'obedient-worker.ts'),
  execArgv: ['-r', join(__dirname, '..', '..', 'typescript', 'register.js')],
  maxMemoryMegabytes: 200,
  cpuSecondsPerTask: 60,
  isProgress: (value: unknown): value is number => typeof value === 'number',
  isResult: (value: unknown): value is string => typeof value === 'string',
};

function makePool(): Pool {
  return new WorkerPool(() => new WorkerProcess(options), 1);
}

let pool: Pool;
beforeAll(() => (pool = makePool()));
afterAll(() => pool.close());

async function end(order: Order): Promise<TaskEnd<string> | undefined> {
  return pool.submit(order).end;
}

test('tasks are answered in the order in which they came', async () => {
  const answers: string[] = [];
  const values = ['a', 'b', 'c', 'd'];
  await Promise.all(values.map((value) => end({ kind: 'answer', value }).then(() => answers.push(value))));
  expect(answers).toEqual(values);
});

test('of tasks submitted together, those with the lowest order start first, and among these the first', async () => {
  const started: string[] = [];
  const submitted = [
    ['last', 5],
    ['late', 2],
    ['soon', 1],
    ['also soon', 1],
    ['at once', undefined],
  ] as const;
  await Promise.all(
    submitted.map(([value, order]) =>
      pool.submit({ kind: 'answer', value }, { order }).end.then(() => started.push(value)),
    ),
  );
  expect(started).toEqual(['at once', 'soon', 'also soon', 'late', 'last']);
});

test('an error of the worker itself is not reported as a death, and the worker continues', async () => {
  const first = await end({ kind: 'process id' });
  expect(await end({ kind: 'fail' })).toMatchObject({
    kind: 'broken',
    message: expect.stringContaining('the worker itself is broken') as string,
  });
  expect(await end({ kind: 'process id' })).toEqual(first);
});

test('a child that ends itself is reported with its status and last words, and replaced', async () => {
  const [death, next] = await Promise.all([
    end({ kind: 'exit', status: 7, lastWords: 'farewell' }),
    end({ kind: 'answer', value: 'here' }),
  ]);
  expect(death).toEqual({ kind: 'died', death: { kind: 'exit', code: 7, signal: null, stderr: 'farewell' } });
  expect(next).toEqual({ kind: 'done', result: 'here' });
});

test('a child that dies while nothing runs costs no task', async () => {
  const ended = (await end({ kind: 'process id' })) as { result: string };
  process.kill(Number(ended.result), 'SIGKILL');
  await new Promise((resolve) => setTimeout(resolve, 200));
  expect(await end({ kind: 'answer', value: 'here' })).toEqual({ kind: 'done', result: 'here' });
});

test('a task whose child is killed from outside runs again', async () => {
  const { result: pid } = (await end({ kind: 'process id' })) as { result: string };
  let starts = 0;
  const onProgress = (count: number): void => {
    if (count === 1 && ++starts === 1) process.kill(Number(pid), 'SIGKILL');
    if (starts === 2) running.cancel();
  };
  const running = pool.submit({ kind: 'count' }, { onProgress });
  expect([await running.end, starts]).toEqual([{ kind: 'done', result: 'abandoned' }, 2]);
});

test('a task whose child is killed each time ends as killed, and the next one runs', async () => {
  expect(await end({ kind: 'be killed' })).toEqual({ kind: 'died', death: { kind: 'killed', how: 'SIGKILL' } });
  expect(await end({ kind: 'answer', value: 'here' })).toEqual({ kind: 'done', result: 'here' });
});

test('a child that cannot start is no mistake of its task, and its last words are kept', async () => {
  const broken = new WorkerPool<Order, number, string>(
    () => new WorkerProcess({ ...options, execArgv: ['-r', './no-such-module'] }),
    1,
  );
  const how = expect.stringMatching(/^exit code 1, before the test began\n[^]*no-such-module/) as string;
  expect(await broken.submit({ kind: 'process id' }).end).toEqual({
    kind: 'died',
    death: { kind: 'killed', how, isFailedStart: true },
  });
  broken.close();
});

test.each([
  ['hangs at its start', 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)', 0, 'unresponsive'],
  [
    'gets no thread for its watchdog',
    `const threads = require('node:worker_threads');
     threads.Worker = class extends threads.Worker {
       constructor() { super('throw "EAGAIN"', { eval: true, execArgv: [] }); }
     };
     require(process.argv[1]);`,
    120,
    'EAGAIN',
  ],
])('a child that %s gets no task', async (_, program, silentChecksMax, how) => {
  const worker = new WorkerProcess({ ...options, execArgv: [...options.execArgv, '-e', program], silentChecksMax });
  const ended = await worker.run({ kind: 'process id' }, () => undefined);
  worker.kill();
  expect(ended).toMatchObject({ death: { kind: 'killed', how: expect.stringContaining(how) } });
});

test('a flood of output ends the child', async () => {
  expect(await end({ kind: 'flood', bytes: 5_000_000 })).toEqual({ kind: 'died', death: { kind: 'output' } });
});

test('a lot of output over many tasks is no flood', async () => {
  for (let i = 0; i < 5; i++) expect(await end({ kind: 'flood', bytes: 1_000_000 })).toMatchObject({ kind: 'done' });
});

test('a task is cancelled in the queue before it begins, and while it runs at its next chance', async () => {
  let counted = 0;
  const running = pool.submit(
    { kind: 'count' },
    {
      onProgress: (count) => {
        counted = count;
        if (count === 3) running.cancel();
      },
    },
  );
  const waiting = pool.submit({ kind: 'answer', value: 'never' });
  waiting.cancel();
  expect(await waiting.end).toBeUndefined();
  expect(await running.end).toEqual({ kind: 'done', result: 'abandoned' });
  expect(counted).toBeGreaterThanOrEqual(3);
  running.cancel();
  expect(await end({ kind: 'answer', value: 'not abandoned' })).toEqual({ kind: 'done', result: 'not abandoned' });
});

test('a task run apart has a process that runs only such tasks; a fresh process has run nothing yet', async () => {
  const [shared, apart] = await Promise.all([end({ kind: 'process id' }), pool.runApart({ kind: 'process id' })]);
  const again = await pool.runApart({ kind: 'process id' });
  expect(again).toEqual(apart);
  expect(shared).not.toEqual(apart);
  const fresh = [await pool.runFresh({ kind: 'process id' }), await pool.runFresh({ kind: 'process id' })];
  expect(new Set([shared, apart, ...fresh].map((ended) => (ended as { result: string }).result)).size).toBe(4);
});

test('a task pays from its budget, also a short one, and the whole pays with it', async () => {
  const whole = new CpuBudget('grade', 100);
  const budget = new CpuBudget('test', 50, whole);
  await pool.submit({ kind: 'work', cpuSeconds: 0.3 }, { budget }).end;
  expect(budget.usedSeconds).toBeGreaterThanOrEqual(0.3);
  expect(budget.usedSeconds).toBeLessThan(10);
  expect(whole.usedSeconds).toBe(budget.usedSeconds);
});

test('a task that uses up its budget is ended, and the next one of the budget does not start', async () => {
  const budget = new CpuBudget('test', 1);
  const death = { kind: 'died', death: { kind: 'cpu', budgetSeconds: 1, owner: 'test' } };
  expect(await pool.submit({ kind: 'work', cpuSeconds: 50 }, { budget }).end).toEqual(death);
  const used = budget.usedSeconds;
  expect(await pool.submit({ kind: 'work', cpuSeconds: 50 }, { budget }).end).toEqual(death);
  expect([used > 1, used < 20, budget.usedSeconds === used]).toEqual([true, true, true]);
  expect(await end({ kind: 'answer', value: 'here' })).toEqual({ kind: 'done', result: 'here' });
});

const REASON = new Error('abandoned');

describe('abandonAll', () => {
  /** Abandons a running task and a waiting one. Returns the process ids before and after, and how the tasks ended. */
  async function abandon(order: Order, { isLate }: { isLate: boolean }) {
    const before = await end({ kind: 'process id' });
    const ended: unknown[] = [];
    const record = (outcome: unknown): void => void ended.push(outcome);
    await new Promise((onProgress) => void pool.submit(order, { onProgress }).end.then(record, record));
    void end({ kind: 'answer', value: 'waiting' }).then(record, record);
    // The time limit is virtual, so that a busy machine does not matter.
    const timer = jest.spyOn(globalThis, 'setTimeout').mockReturnValue(0 as never);
    pool.abandonAll(REASON);
    const [expire] = timer.mock.calls[0]!;
    timer.mockRestore();
    if (isLate) expire();
    return { before, after: await end({ kind: 'process id' }), ended };
  }

  test('keeps a worker that stops its task, and rejects the running and the waiting task', async () => {
    const { before, after, ended } = await abandon({ kind: 'count' }, { isLate: false });
    expect([after, ended]).toEqual([before, [REASON, REASON]]);
  });

  test('replaces a worker in an endless loop, and does not run its task again', async () => {
    const { before, after, ended } = await abandon({ kind: 'spin' }, { isLate: true });
    expect([after!.kind, ended]).toEqual(['done', [REASON, REASON]]);
    expect(after).not.toEqual(before);
  });
});

test('a worker is replaced after a result that spoils it', async () => {
  const before = await pool.submit({ kind: 'process id' }, { spoilsWorker: () => true }).end;
  expect(await end({ kind: 'process id' })).not.toEqual(before);
});

test('a worker that is still starting survives abandonAll', async () => {
  pool.close();
  pool = makePool();
  const kill = jest.spyOn(WorkerProcess.prototype, 'kill');
  const abandoned = pool.submit({ kind: 'spin' });
  await Promise.resolve();
  pool.abandonAll(REASON);
  await expect(abandoned.end).rejects.toBe(REASON);
  expect(await end({ kind: 'answer', value: 'next' })).toEqual({ kind: 'done', result: 'next' });
  expect(kill).not.toHaveBeenCalled();
});
