/**
 * Reads a simulated disk without an event, so that an observer does not change the run.
 *
 * The code under test has engines and readers that wrap those of the simulation in several layers. A peek makes an
 * ordinary call through these layers, and the simulation's layer ends the call by throwing its data. So no layer
 * records an open reader.
 */
import type { Engine, KeyRange } from '#kit/engine';
import { MemTree } from '#kit/engines/mem-tree';

import { SimulatedDisk } from './disk';

let isPeeking = false;

/** All data in the snapshot behind a reader, and the range to which the layers limit the reader's iterators. */
export class PeekedReader {
  constructor(
    readonly tree: MemTree,
    readonly range: KeyRange = {},
  ) {}
}

/** The simulation calls this before a call has any effect. */
export function answerPeek(data: SimulatedDisk | PeekedReader | (() => MemTree)): void {
  if (!isPeeking) return;
  const found: unknown = typeof data === 'function' ? data() : data;
  throw found;
}

/** The disk behind an engine; `undefined` if the engine is not simulated. */
export function peekDisk(engine: Pick<Engine, 'snapshot'>): SimulatedDisk | undefined {
  const found = peek(() => engine.snapshot());
  return found instanceof SimulatedDisk ? found : undefined;
}

/** The data that a new reader of an engine would see; `undefined` if the engine does not answer a peek. */
export function peekData(engine: Pick<Engine, 'snapshot'>): MemTree | undefined {
  const found = peek(() => engine.snapshot());
  if (found instanceof SimulatedDisk) return found.tree;
  return found instanceof MemTree ? found : undefined;
}

/** `undefined` if the snapshot is not simulated. */
export function peekReader(reader: { iterator(cf: 'default'): { close(): void } }): PeekedReader | undefined {
  const found = peek(() => reader.iterator('default'));
  return found instanceof PeekedReader ? found : undefined;
}

function peek(open: () => { close(): void }): unknown {
  isPeeking = true;
  try {
    open().close();
    return undefined;
  } catch (thrown) {
    return thrown;
  } finally {
    isPeeking = false;
  }
}
