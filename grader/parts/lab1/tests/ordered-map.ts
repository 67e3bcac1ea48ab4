/**
 * One client sends random puts, deletes, gets and scans, one after the other. The test applies each request to a model
 * too, an `OrderedMapModel` per column family. Each get and scan must return the same as the model.
 */
import { gradedTest } from '#grader/catalogue/define-test';
import { CLUSTER_INPUTS } from '#grader/parts/scenarios/settings';
import { type RawStore, makeRawNode, rawService } from '#grader/parts/scenarios/store/raw-store';
import type { ScenarioContext } from '#harness/scenario/context';
import { MANY, PADDING } from '#harness/scenario/padding';
import { chooseBetween, chooseWeighted, purpose } from '#harness/simulation/choices/choices';
import { bytesOf, compareBytes, concatBytes, toHex } from '#kit/bytes';
import { TypeKVError } from '#kit/errors';
import type { Storage } from '#kit/storage';

import { AnsweredClient } from './answered-client';
import { staysRightWhenBusy } from './busy-store';
import { paddedStore } from './padded-store';

const OPERATION = purpose('ordered map: operation');
const FAMILY = purpose('ordered map: family');
const KEY = purpose('ordered map: key');
const KEY_LENGTH = purpose('ordered map: key length');
const PREFIX = purpose('ordered map: prefix of a key');
const LIMIT = purpose('ordered map: limit');

const OPERATIONS = 60;
const OPERATION_WEIGHTS = { put: 2, delete: 1, get: 1, scan: 2 };
const FAMILIES = ['', 'lock', 'write', 'raft'] as const;
/**
 * The alphabet of keys, small so that keys repeat. It has the boundary bytes, their neighbours, and 0x11, which looks
 * like two bytes 0x01 if bytes are printed without leading zeros.
 */
const KEY_BYTES = [0x00, 0x01, 0x11, 0x7f, 0x80, 0xff] as const;
/** A key ends with fewer random bytes than this. */
const END_LENGTH_BOUND = 4;
/** Some keys begin with the same long prefix, so they differ only after it. */
const PREFIX_WEIGHTS = { none: 3, long: 1 };
const PREFIXES = { none: bytesOf(''), long: bytesOf('a'.repeat(300)) };
/** One in this many values is empty. */
const EMPTY_EVERY = 5;

export const likeAnOrderedMap = gradedTest('lab1', 'like-an-ordered-map', {
  title: 'For any sequence of requests, the store gives the same answers as an ordered map',
  points: 5,
  seeds: 80,
  settings: [CLUSTER_INPUTS],
  references: '',
  docsAnchor: 'requests',
  async run(context) {
    const store = context.setting(CLUSTER_INPUTS)
      ? restrictedStore(context)
      : paddedStore(context, { usesAllRequests: true });
    await store.start();
    const client = new AnsweredClient(context, store, 'ordered map');
    const maps = FAMILIES.map(() => new OrderedMapModel());
    const draw = (what: typeof KEY, ordinal: number, bound: number): number =>
      context.simulation.choices.choose(what, 0, ordinal, bound);
    for (let i = 0; i < OPERATIONS; i++) {
      const family = draw(FAMILY, i, FAMILIES.length);
      const length = draw(KEY_LENGTH, i, END_LENGTH_BOUND);
      const end = Uint8Array.from(
        { length },
        (_, byte) => KEY_BYTES[draw(KEY, i * END_LENGTH_BOUND + byte, KEY_BYTES.length)]!,
      );
      const prefix = chooseWeighted(PREFIX_WEIGHTS, (bound) => draw(PREFIX, i, bound));
      const key = concatBytes(PREFIXES[prefix], end);
      const limit = chooseBetween(context.simulation.choices, LIMIT, 0, i, 0, 8);
      if (!context.shouldRun(1, i)) continue;
      const operation = chooseWeighted(OPERATION_WEIGHTS, (bound) => draw(OPERATION, i, bound));
      const value = i % EMPTY_EVERY === 0 ? '' : `value ${i}`;
      const [cf, map] = [FAMILIES[family]!, maps[family]!];
      if (operation === 'put') {
        map.put(key, value);
        await client.put(key, value, cf);
      } else if (operation === 'delete') {
        map.delete(key);
        await client.delete(key, cf);
      } else if (operation === 'get') {
        await client.expectGet(key, map.get(key), cf, 'last put');
      } else {
        await client.expectScan(key, limit, map.scan(key, limit), cf);
      }
    }
    // This part has no random choices, so smaller amounts of padding would only cost time.
    if (context.setting(PADDING) < MANY) return;
    await context.part((part) => staysRightWhenBusy(part, 'lock'));
  },
});

/** As in a replicated store, each request gets its own storage, which can either read or write. */
function restrictedStore(context: ScenarioContext): RawStore {
  return context.store(async ({ engine }, code) => {
    const { rawGet, rawScan, rawPut, rawDelete } = code.load('#labs/lab1/raw-api');
    const node = makeRawNode(code, engine);
    await node.start();
    node.rawGet = (request) => rawGet(restrict(node.storage, 'read'), request);
    node.rawScan = (request) => rawScan(restrict(node.storage, 'read'), request);
    node.rawPut = (request) => rawPut(restrict(node.storage, 'write'), request);
    node.rawDelete = (request) => rawDelete(restrict(node.storage, 'write'), request);
    return rawService(node);
  });
}

function restrict(storage: Storage, allowed: 'read' | 'write'): Storage {
  const refusal = (): Error => new TypeKVError('InvalidArgument', `this request may only ${allowed}`);
  return Object.freeze<Storage>({
    start: () => Promise.resolve(),
    stop: () => Promise.resolve(),
    write: (batch) => (allowed === 'write' ? storage.write(batch) : Promise.reject(refusal())),
    reader() {
      if (allowed !== 'read') throw refusal();
      return storage.reader();
    },
  });
}

/** The model: a list of entries that is sorted for each scan. */
class OrderedMapModel {
  private readonly entries = new Map<string, { key: Uint8Array; value: string }>();

  put(key: Uint8Array, value: string): void {
    this.entries.set(toHex(key), { key, value });
  }

  delete(key: Uint8Array): void {
    this.entries.delete(toHex(key));
  }

  get(key: Uint8Array): string | undefined {
    return this.entries.get(toHex(key))?.value;
  }

  scan(start: Uint8Array, limit: number): (readonly [Uint8Array, string])[] {
    const inRange = [...this.entries.values()].filter(({ key }) => compareBytes(key, start) >= 0);
    inRange.sort((left, right) => compareBytes(left.key, right.key));
    return inRange.slice(0, limit).map(({ key, value }) => [key, value]);
  }
}
