import type { WebWorker } from '#browser/grader/web-worker';
import type { GradeTask } from '#grader/worker/task';

import { WorkerSupply } from './worker-supply';

/** A frame whose process answers only when the test says so. */
class FakeFrame {
  readonly contentWindow = { postMessage: (): void => undefined };
  isRemoved = false;

  setAttribute(): void {}

  remove(): void {
    this.isRemoved = true;
  }
}

interface FakePort {
  onmessage?: (event: object) => void;
  postMessage(): void;
}

const GLOBALS = ['document', 'addEventListener', 'removeEventListener', 'MessageChannel'];
const original = GLOBALS.map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)] as const);

let frames: FakeFrame[];
let ports: FakePort[];
let listeners: Set<(event: object) => void>;
let intervals: Set<() => void>;

beforeEach(() => {
  [frames, ports, listeners, intervals] = [[], [], new Set(), new Set()];
  const fakes = {
    document: { createElement: () => new FakeFrame(), body: { append: (frame: FakeFrame) => frames.push(frame) } },
    addEventListener: (_: string, listener: () => void) => listeners.add(listener),
    removeEventListener: (_: string, listener: () => void) => listeners.delete(listener),
    MessageChannel: class {
      readonly port1 = ports[ports.push({ postMessage: () => undefined }) - 1];
    },
  };
  for (const [name, value] of Object.entries(fakes))
    Object.defineProperty(globalThis, name, { value, configurable: true });
  jest.spyOn(globalThis, 'setInterval').mockImplementation(((run: () => void) => {
    intervals.add(run);
    return run;
  }) as never);
  jest.spyOn(globalThis, 'clearInterval').mockImplementation((run) => void intervals.delete(run as never));
});

afterEach(() => {
  jest.restoreAllMocks();
  for (const [name, descriptor] of original)
    if (descriptor === undefined) Reflect.deleteProperty(globalThis, name);
    else Object.defineProperty(globalThis, name, descriptor);
});

function wait(seconds: number): void {
  for (let second = 0; second < seconds; second++) for (const run of Array.from(intervals)) run();
}

function answerPing(): void {
  for (const listener of listeners) listener({ source: frames.at(-1)!.contentWindow });
}

/** The newest worker says that it has loaded its program. */
function load(): void {
  ports.at(-1)!.onmessage!({ data: { kind: 'alive' } });
}

function runTask(supply: WorkerSupply): ReturnType<WebWorker['run']> {
  return supply.take({}, () => undefined).run({} as GradeTask, () => undefined);
}

const RUNS_AGAIN = { kind: 'died', death: { kind: 'killed', how: expect.any(String) as string } };

test('a frame that needs 20 s to start is not replaced, and its task gets a result', async () => {
  const end = runTask(new WorkerSupply('', {}, 1));
  wait(20);
  answerPing();
  ports[0]!.onmessage!({ data: { kind: 'done', result: 1 } });
  expect([await end, frames.length]).toEqual([{ kind: 'done', result: 1 }, 1]);
});

test('a frame that never starts is replaced, and the solution is never blamed', async () => {
  const supply = new WorkerSupply('', {}, 1);
  for (let attempt = 0; attempt < 3; attempt++) {
    const end = runTask(supply);
    wait(61);
    expect([await end, frames[attempt]!.isRemoved]).toEqual([RUNS_AGAIN, true]);
  }
});

test('a task has used too much memory only if a frame dies for the second time while it runs alone', async () => {
  const supply = new WorkerSupply('', {}, 1);
  const loseFrame = (): ReturnType<WebWorker['run']> => {
    const end = runTask(supply);
    answerPing();
    load();
    wait(9);
    return end;
  };
  expect([await loseFrame(), await loseFrame()]).toEqual([RUNS_AGAIN, { kind: 'died', death: { kind: 'memory' } }]);
  supply.prepareGrade();
  expect(await loseFrame()).toEqual(RUNS_AGAIN);
});
