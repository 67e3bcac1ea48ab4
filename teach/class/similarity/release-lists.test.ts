import * as fc from 'fast-check';

import { type Lists, formatReleaseLists, parseReleaseLists } from './release-lists';

test('each release gets its lists back, even if they are empty or an item returns in a later release', async () => {
  const lists = fc.dictionary(fc.constantFrom('grade', 'class'), fc.subarray(['a', 'b', 'c']));
  const asSets = (each: Lists): unknown => new Map(Object.entries(each).map(([key, list]) => [key, new Set(list)]));
  await fc.assert(
    fc.property(fc.array(lists), (history) => {
      const text = formatReleaseLists(new Map(history.map((each, i) => [`0.${i}.0`, each])));
      expect([...parseReleaseLists(text).values()].map(asSets)).toEqual(history.map(asSets));
    }),
  );
});
