import { bytesOf } from '#kit/bytes';

import { type Batch, explainValue } from './explain-state';

const BATCHES = [undefined, 'a', 'b', 'b', 'c'].map((value, id): Batch => ({
  id,
  state: new Map(value === undefined ? [] : [['key', bytesOf(value)]]),
  after: [],
  outcome: 'was acknowledged without sync',
}));

test.each([
  [
    2,
    'a',
    'Batch 2 of client 1 is torn: the engine lacks its change of "key". The batch was acknowledged without sync.',
  ],
  [3, 'a', 'Batch 2 of client 1 is lost or torn, although a later batch is there'],
  [3, 'c', 'Batch 4 of client 1 is torn: the engine has its change of "key"'],
  [3, 'x', 'that no surviving batch has written'],
])('after batch %i, the value %s is explained by: %s', (position, value, message) => {
  expect(explainValue('client 1', BATCHES, position, { key: 'key', found: bytesOf(value) })).toContain(message);
});
