/**
 * Goal: a request that shares the work of another one is still linearizable. Method: the engine holds one request,
 * while equal and conflicting requests arrive. Random clients rarely do this, so the test enumerates the cases.
 */
import { copyOperation } from '#grader/parts/lab1/contracts/operations';
import { type RawStore, makeRawNode, rawService } from '#grader/parts/scenarios/store/raw-store';
import { SimulatedRawClient } from '#grader/parts/scenarios/store/simulated-raw-client';
import { keyValueMapModel } from '#harness/checkers/linearizability/models/key-value-map';
import { checkLinearizable } from '#harness/scenario/check-linearizable';
import type { ScenarioContext } from '#harness/scenario/context';
import { History } from '#harness/scenario/history';
import type { Setting } from '#harness/scenario/settings';
import { bytesOf } from '#kit/bytes';
import type { Engine, EngineSnapshot } from '#kit/engine';

import { type MapHistory, type MapRequest, sendRequest } from './map-requests';

const KEY = bytesOf('x');
const GET: MapRequest = { kind: 'get', key: KEY };
const SCAN: MapRequest = { kind: 'scan', start: KEY, limit: 2 };
const DELETE: MapRequest = { kind: 'delete', key: KEY };
const put = (value: string): MapRequest => ({ kind: 'put', key: KEY, value: bytesOf(value) });

/** The engine can hold the result of a read, a batch before it takes effect, or the completion of its write. */
type Point = 'read' | 'sync' | 'completion';

const DESCRIPTIONS: Readonly<Record<Point, string>> = {
  read: 'The test holds the result of a read of the engine',
  sync: 'The test holds a write of the engine before it takes effect',
  completion: 'The test holds a write of the engine after it has taken effect',
};

/**
 * The setting `heldRequest` chooses a row, counted from 1. Replay files contain positions in this list and in
 * `INTERLEAVINGS`, so their order must stay.
 */
const HOLDS: readonly (readonly [MapRequest, Point])[] = [
  [GET, 'read'],
  [SCAN, 'read'],
  [put('1'), 'sync'],
  [put('1'), 'completion'],
  [DELETE, 'sync'],
  [DELETE, 'completion'],
];
const WRITES = [put('1'), put('2'), DELETE];
const MEANWHILE = [[], ...WRITES.flatMap((first) => [[first], ...WRITES.map((second) => [first, second])])];

export const HELD_REQUEST: Setting<number> = {
  name: 'heldRequest',
  meaning:
    'The request that the engine delays, where 1 is a get, 2 a scan, 3 or 4 a put, and 5 or 6 a delete. ' +
    'With 3 and 5, the write waits before it takes effect, and with 4 and 6 afterwards. 0 means none.',
  default: 0,
  // A case has no random choices that matter, so few seeds need to repeat it.
  values: [...HOLDS.map((_, i) => i + 1), ...Array<number>(24).fill(0)],
};

/** A request may wait for the held one. The next request is sent after this time, which is longer than any answer. */
const PATIENCE_MS = 50;

interface Interleaving {
  /** These requests are answered before the held one arrives. */
  readonly before: readonly MapRequest[];
  /** This write begins before the held request, and takes effect while that is held. Default: none. */
  readonly overlapping?: MapRequest;
  readonly meanwhile: readonly MapRequest[];
}

export const INTERLEAVINGS = [[put('2')], []].flatMap((before): Interleaving[] => [
  ...MEANWHILE.map((meanwhile) => ({ before, meanwhile })),
  ...WRITES.map((overlapping) => ({ before, overlapping, meanwhile: [] })),
]);

/** Runs once for each of `INTERLEAVINGS`. The report of a failure shows only the failing one, with all its requests. */
export async function holdsOneRequest(context: ScenarioContext, interleaving: Interleaving): Promise<void> {
  const { before, overlapping, meanwhile } = interleaving;
  const { simulation } = context;
  const [held, point] = HOLDS[context.setting(HELD_REQUEST) - 1]!;
  let next: { readonly point: Point; readonly released: Promise<void> } | undefined;
  const pass = async (reached: Point): Promise<void> => {
    if (reached !== next?.point) return;
    const { released } = next;
    next = undefined;
    simulation.note(store.actor, 'call', () => ({ what: DESCRIPTIONS[reached], isSentence: true }));
    await released;
  };
  const store = context.store(async ({ engine }, code) => {
    const node = makeRawNode(code, withHolds(engine, pass));
    await node.start();
    return rawService(node);
  });
  await store.start();

  const clients = new FamilyClients(context, store, '');
  const ofOtherFamily = new FamilyClients(context, store, 'lock');
  const sendAndHold = async (request: MapRequest, at: Point): Promise<() => void> => {
    let end = (): void => undefined;
    next = { point: at, released: new Promise((resolve) => (end = resolve)) };
    await clients.send(request);
    next = undefined;
    return end;
  };

  await clients.send(...before);
  const releaseOverlapping = overlapping && (await sendAndHold(overlapping, 'sync'));
  const release = await sendAndHold(held, point);
  releaseOverlapping?.();
  await simulation.sleep(PATIENCE_MS);
  // The same request in another column family must not share the work of the held one.
  if (meanwhile.length === 0) await ofOtherFamily.send(held, GET);
  await clients.send(...meanwhile, GET, SCAN);
  release();
  await clients.check();
  await ofOtherFamily.check();

  // What the code has remembered of the overlapping requests can be out of date, so repeat the overwritten one.
  await clients.send(GET, SCAN, point === 'sync' ? (meanwhile.at(-1) ?? held) : held, GET);
  await clients.check();
  if (meanwhile.length === 0) await ofOtherFamily.send(GET);
  await ofOtherFamily.check();
}

/** The clients of one column family. While one of them waits, another one sends the next request. */
class FamilyClients {
  private readonly history: MapHistory;
  private readonly answers: Promise<unknown>[] = [];
  private readonly idle: SimulatedRawClient[] = [];

  constructor(
    private readonly context: ScenarioContext,
    private readonly store: RawStore,
    private readonly cf: string,
  ) {
    this.history = new History(context, keyValueMapModel);
  }

  async send(...requests: readonly MapRequest[]): Promise<void> {
    const { context, idle } = this;
    for (const request of requests) {
      const client = idle.pop() ?? new SimulatedRawClient(context.client(), this.store);
      const answer = sendRequest(client, this.history, request, this.cf).then(() => idle.push(client));
      this.answers.push(answer);
      await Promise.race([answer, context.simulation.sleep(PATIENCE_MS)]);
    }
  }

  /** Waits for all answers, and checks them. */
  async check(): Promise<void> {
    this.context.describe = () => this.history.print();
    await Promise.all(this.answers);
    checkLinearizable(keyValueMapModel, this.history);
  }
}

/** An engine that awaits `pass` at each point at which a real one can be slow. */
function withHolds(engine: Engine, pass: (point: Point) => Promise<void>): Engine {
  const held = async <Result>(reading: Promise<Result>): Promise<Result> => reading.finally(() => pass('read'));
  return Object.freeze<Engine>({
    ...engine,
    async write(batch, options) {
      // The caller may reuse its buffers at once.
      const copy = batch.map(copyOperation);
      await pass('sync');
      await engine.write(copy, options);
      await pass('completion');
    },
    snapshot() {
      const reader = engine.snapshot();
      return Object.freeze<EngineSnapshot>({
        get: (cf, key) => held(reader.get(cf, key)),
        iterator(cf, range) {
          const entries = reader.iterator(cf, range);
          return Object.freeze({ next: () => held(entries.next()), close: () => entries.close() });
        },
        close: () => reader.close(),
      });
    },
  });
}
