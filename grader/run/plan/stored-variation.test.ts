import { currentVariation } from './stored-variation';

test('the operations in an old replay file become steps, only for the tests that have steps today', () => {
  const variation = { part: 2, settings: {}, operations: { '2.1': 0, '2.7': 0 } };
  expect(currentVariation('lab2aa/election-rules', variation)).toEqual({
    part: 2,
    settings: {},
    operations: {},
    steps: { 'inputs 1': {}, 'inputs 2': { 0: 0, 6: 0 }, 'inputs 3': {} },
  });
  expect(currentVariation('lab2b/partitions', variation)).toEqual(variation);
});

test('no step runs if an old replay file has no operations, and all run if it does not list them', () => {
  expect(currentVariation('lab2aa/election-rules', { operations: {} })).toEqual({
    settings: {},
    operations: {},
    steps: { 'inputs 1': {}, 'inputs 2': {}, 'inputs 3': {} },
  });
  expect(currentVariation('lab2aa/election-rules', { part: 2 })).toEqual({ part: 2, settings: {} });
});

test('a current replay file, which has steps, is not converted', () => {
  const variation = { settings: {}, operations: {}, steps: {} };
  expect(currentVariation('lab2aa/election-rules', variation)).toEqual(variation);
});

test('an old replay file with many items runs all cases of its test, with the largest padding of that test', () => {
  const variation = { part: 7, sizes: { 'many items': 257 }, settings: { allFields: true, manyItems: true } };
  expect(currentVariation('lab2b/applied-with-index', variation)).toEqual({
    settings: { allFields: true, padding: 11_000 },
  });
});

test('an old replay file without many items keeps its case, and loses only that setting', () => {
  const variation = { part: 3, settings: { manyItems: false } };
  expect(currentVariation('lab2b/applied-with-index', variation)).toEqual({ part: 3, settings: {} });
});

test('a file with the setting knownRegions runs its test with the largest padding', () => {
  const stored = { settings: { knownRegions: 300 }, part: 5, sizes: { 'known regions': 257 } };
  expect(currentVariation('lab3c/store-counters', stored)).toEqual({ settings: { padding: 1_100 } });
});
