import type { Engine } from '#kit/engine';

import { describeBatches } from './conformance/batches';
import { describeBuffers } from './conformance/buffers';
import { describeColumnFamilies } from './conformance/column-families';
import { describeDurability } from './conformance/durability';
import type { EngineSubject } from './conformance/engine-subject';
import { describeIterators } from './conformance/iterators';
import { describeLifecycle } from './conformance/lifecycle';
import { describeModel } from './conformance/model';
import { describeSnapshots } from './conformance/snapshots';

/**
 * The conformance suite: tests an implementation against each sentence of the contract in `kit/engine`. Call it from a
 * test file.
 *
 * The suite uses only promises, so it also works for an engine whose promises complete only inside a simulated world.
 * `subject.run` then runs the body of each test in that world.
 */
export function describeEngine<E extends Engine>(name: string, subject: EngineSubject<E>): void {
  describe(`${name} keeps the contract of Engine`, () => {
    describe('column families', () => describeColumnFamilies(subject));
    describe('batches', () => describeBatches(subject));
    describe('snapshots', () => describeSnapshots(subject));
    describe('iterators', () => describeIterators(subject));
    describe('buffers', () => describeBuffers(subject));
    describe('life cycle', () => describeLifecycle(subject));
    describe('durability', () => describeDurability(subject));
    describe('model', () => describeModel(subject));
  });
}
