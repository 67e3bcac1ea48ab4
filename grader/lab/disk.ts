/** The `Disk` of a node, on top of its simulated engine. */
import { exactJson } from '#cluster/exact-json';
import { bytesOf } from '#kit/bytes';
import type { Engine, EngineSnapshot, WriteOperation } from '#kit/engine';
import { TypeKVError } from '#kit/errors';
import type { Disk } from '#kit/node';

import { printData } from './data';

const cf = 'default';
const DECODER = new TextDecoder('utf-8', { ignoreBOM: true });

export function diskOn(engine: Engine): Disk {
  const reading = async <Result>(read: (snapshot: EngineSnapshot) => Promise<Result>): Promise<Result> => {
    const snapshot = engine.snapshot();
    const result = await read(snapshot);
    snapshot.close();
    return result;
  };
  const write = (operation: WriteOperation): Promise<void> => engine.write([operation], { sync: true });
  return Object.freeze<Disk>({
    get: <Value>(key: string) => {
      const encoded = encodeKey(key);
      return reading(async (snapshot) => {
        const value = await snapshot.get(cf, encoded);
        return value && (decodeValue(value) as Value);
      });
    },
    put: (key, value) => write({ type: 'put', cf, key: encodeKey(key), value: encodeValue(value) }),
    delete: (key) => write({ type: 'delete', cf, key: encodeKey(key) }),
    entries: <Value>() => reading(readAll) as Promise<[string, Value][]>,
  });
}

async function readAll(snapshot: EngineSnapshot): Promise<[string, unknown][]> {
  const entries: [string, unknown][] = [];
  const iterator = snapshot.iterator(cf);
  for (let entry = await iterator.next(); entry !== undefined; entry = await iterator.next())
    entries.push([decodeKey(entry.key), decodeValue(entry.value)]);
  iterator.close();
  return entries;
}

function encodeKey(key: unknown): Uint8Array {
  if (typeof key === 'string' && key !== '') return bytesOf(key);
  throw new TypeKVError(
    'InvalidArgument',
    `a key of the disk must be a text that is not empty, but is ${printData(key)}`,
  );
}

export function decodeKey(key: Uint8Array): string {
  return DECODER.decode(key);
}

function encodeValue(whole: unknown): Uint8Array {
  const refuse = (value: unknown): never => {
    throw new TypeKVError(
      'InvalidArgument',
      `the disk stores JSON, which cannot represent ${printData(value)}. ` +
        'Use objects, arrays, texts, finite numbers, booleans and null',
    );
  };
  return bytesOf(exactJson(whole, refuse));
}

export function decodeValue(value: Uint8Array): unknown {
  return JSON.parse(DECODER.decode(value));
}
