import * as fc from 'fast-check';

import { OrderedMap } from './ordered-map';

const number = fc.integer({ min: 0, max: 15 });
const changes = fc.array(fc.tuple(number, fc.option(fc.nat(), { nil: undefined })), { maxLength: 60, size: 'max' });

test('each version of a map keeps its entries, in each range and direction', async () => {
  const property = fc.property(changes, number, number, fc.boolean(), (list, start, end, isDescending) => {
    let map = OrderedMap.empty<number>();
    const model = new Map<number, number>();
    const versions = list.map(([key, value]) => {
      map = value === undefined ? map.delete(Uint8Array.of(key)) : map.set(Uint8Array.of(key), value);
      if (value === undefined) model.delete(key);
      else model.set(key, value);
      return { version: map, expected: new Map(model) };
    });
    for (const { version, expected } of versions) {
      const inRange = [...expected].filter(([key]) => key >= start && key < end).sort(([a], [b]) => a - b);
      const range = { start: Uint8Array.of(start), end: Uint8Array.of(end), isDescending };
      const found = [...version.entries(range)].map(([key, value]) => [key[0], value]);
      expect(found).toEqual(isDescending ? inRange.reverse() : inRange);
      expect([version.size, version.get(range.start)]).toEqual([expected.size, expected.get(start)]);
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 40 });
});
