import type { ScenarioContext } from '#harness/scenario/context';
import { gradedTest, testCase } from '#grader/catalogue/define-test';
import type { RawNode } from '#cluster/raw-node';
import { check, checkRefused } from '#harness/scenario/check';
import { PADDING } from '#harness/scenario/padding';
import { leak, openedAt } from '#harness/simulation/disk/simulated-engine';
import { bytesOf } from '#kit/bytes';
import type { Engine } from '#kit/engine';
import { quantity } from '#kit/quantity';
import { type RawStore, tracedNode } from '#grader/parts/scenarios/store/raw-store';

import { AnsweredClient } from './answered-client';
import { PROPERTY, checkRejected, expectErrorResponse, put } from './expect-error';
import { stopsDuringLargeWrite } from './many-items';
import { paddedNode } from './padded-store';

export const beforeStartAfterStop = gradedTest('lab1', 'before-start-after-stop', {
  title: 'Requests fail before start() and after stop(). stop() waits for the writes in flight, and closes the engine',
  points: 4,
  seeds: 5,
  settings: [PADDING],
  references: '',
  docsAnchor: 'the-storage',
  casesAreParts: false,
  cases: () => [
    testCase('A storage works only between start() and stop(), which awaits writes in flight', startsAndStops),
    testCase('A large write gets the error of the engine, and stop() waits for a large write', stopsDuringLargeWrite, {
      onlyWith: PADDING,
    }),
  ],
});

async function startsAndStops(context: ScenarioContext): Promise<void> {
  let engine: Engine | undefined;
  const store: RawStore = context.store(async (interfaces, code) => {
    engine = interfaces.engine;
    return paddedNode(context, code, interfaces.engine, store.incarnations > 1);
  });
  await store.start();
  const node = tracedNode(context, store);
  // Wait long enough to detect a constructor that wrongly starts to open the engine.
  await context.simulation.sleep(10);
  await expectUnusable(context, node, 'NotStarted', 'before start');
  const starting = node.start();
  await expectStorageUnusable(node, 'NotStarted', 'before start has completed');
  await starting;
  await node.storage.write([put('default', bytesOf('k'))]);

  // Stop twice, while a write is in flight and a reader is open. Both calls must wait for the write.
  let isWritten = false;
  const last = node.storage.write([put('lock', bytesOf('k'))]).then(() => void (isWritten = true));
  const reader = node.storage.reader();
  const stopped = context.simulation.await(
    () => 'stop() of the storage, called while a write was in flight and a reader was open',
  );
  const stopping = node.stop();
  const second = expectWrittenAfter(
    context,
    node.stop(),
    'a second stop, called while the first one waited,',
    () => isWritten,
  );
  await expectStorageUnusable(node, 'Stopped', 'between the call of stop and its completion');
  await Promise.all([expectWrittenAfter(context, stopping, 'stop', () => isWritten), second]);
  stopped();
  await expectDone('a write that was in flight at the stop', last);

  // The stop has closed the engine and the reader, and a restart finds both writes.
  await expectReleased(store, engine!);
  await expectUnusable(context, node, 'Stopped', 'after stop');
  await checkRefusedWith(['Stopped', 'ReaderClosed'], () => reader.get('default', bytesOf('k')));
  await expectDone('a second stop', node.stop());
  await expectBothWrites(store, new AnsweredClient(context, store, PROPERTY));
}

/** Checks that the storage rejects calls. The calls are made immediately, while `start` or `stop` is in progress. */
async function expectStorageUnusable({ storage }: RawNode, code: string, when: string): Promise<void> {
  const write = checkRejected(code, `a write ${when}`, () => storage.write([put('default', bytesOf('k'))]));
  const reader = checkRefused(code, PROPERTY, `a reader ${when}`, () => storage.reader());
  const empty = checkRejected(code, `an empty write ${when}`, () => storage.write([]));
  await Promise.all([write, reader, empty]);
}

async function expectUnusable(
  { overlooked }: ScenarioContext,
  node: RawNode,
  code: string,
  when: string,
): Promise<void> {
  await expectStorageUnusable(node, code, when);
  const [key, value, cf] = [bytesOf('k'), bytesOf('v'), ''];
  await expectErrorResponse(code, `get ${when}`, () => node.rawGet({ key, cf }), overlooked);
  await expectErrorResponse(code, `put ${when}`, () => node.rawPut({ key, value, cf }), overlooked);
  await expectErrorResponse(code, `delete ${when}`, () => node.rawDelete({ key, cf }), overlooked);
  await expectErrorResponse(code, `scan ${when}`, () => node.rawScan({ startKey: key, limit: 1, cf }), overlooked);
}

/** @param which names the call of `stop` in failure messages */
async function expectWrittenAfter(
  context: ScenarioContext,
  stop: Promise<void>,
  which: string,
  isWritten: () => boolean,
): Promise<void> {
  await stop;
  await context.simulation.sleep(0);
  check(
    isWritten(),
    PROPERTY,
    () =>
      `A write was in flight when stop was called. Expected it to complete before stop does, found that ${which} ` +
      'has completed first.',
  );
}

async function expectReleased(store: RawStore, engine: Engine): Promise<void> {
  await checkRefused('Stopped', PROPERTY, 'a snapshot of the engine after stop', () => engine.snapshot());
  const { snapshots, iterators, snapshotSite } = store.openHandles();
  const found = `${quantity(snapshots, 'snapshot')} and ${quantity(iterators, 'iterator')}`;
  check(
    snapshots + iterators === 0,
    'closed reader',
    () => `after stop: expected no open snapshots of the engine, found ${found}.${openedAt(snapshotSite)}`,
    () => leak('open reader', snapshotSite),
  );
}

async function expectDone(what: string, attempt: Promise<unknown>): Promise<void> {
  const outcome = await attempt.then(
    () => undefined,
    (error: unknown) => String(error),
  );
  check(outcome === undefined, PROPERTY, () => `${what}: expected that it completes; it failed with ${outcome}.`);
}

async function checkRefusedWith(codes: readonly string[], attempt: () => Promise<unknown>): Promise<void> {
  const code = await attempt().then(
    () => 'none, because it succeeded',
    (error: { code?: string }) => error.code ?? 'none',
  );
  check(
    codes.includes(code),
    PROPERTY,
    () =>
      `a get by a reader that was open at the stop: expected an error with the code ${codes.join(' or ')}, ` +
      `found ${code}.`,
  );
}

/** Checks that a new storage on the same disk contains the writes made before the stop. */
async function expectBothWrites(store: RawStore, client: AnsweredClient): Promise<void> {
  await store.start();
  await store.service!.start();
  await client.expectGet('k', 'changed', 'default');
  await client.expectGet('k', 'changed', 'lock');
}
