import { failureFrom } from './failure-from';
import { frozen, share } from './own-data';

function makeRegion() {
  return { endKey: Uint8Array.of(1), regionEpoch: { version: 1 }, peers: [{ id: 2 }, { id: 1 }] };
}

type Change = (region: ReturnType<typeof makeRegion>) => unknown;

function messageAfter(change: Change): string | undefined {
  try {
    change(frozen(makeRegion()));
    return undefined;
  } catch (error) {
    return failureFrom(error).failure.message;
  }
}

test.each<[string, string, Change]>([
  ['an assignment', 'the field `endKey` of an object', (region) => (region.endKey = Uint8Array.of(2))],
  ['an increment', 'the field `version` of an object', (region) => region.regionEpoch.version++],
  ['a new field', 'the field `isDone` of an object', (region) => Object.assign(region, { isDone: true })],
  ['a change of an element', 'the field `id` of an object', (region) => (region.peers[1]!.id = 3)],
  ['push', 'an array', (region) => region.peers.push({ id: 3 })],
  ['pop', 'an array', (region) => region.peers.pop()],
  ['shift', 'an array', (region) => region.peers.shift()],
  ['splice', 'an array', (region) => region.peers.splice(0, 1)],
  ['sort', 'an array', (region) => region.peers.sort((left, right) => left.id - right.id)],
])('%s in frozen data is reported as a change of %s, with its line', (_, what, change) => {
  expect(messageAfter(change)).toContain(`Your code changed ${what} in place`);
  expect(messageAfter(change)).toContain('own-data.test.ts');
});

test('a change of shared bytes is found after the call', () => {
  const region = makeRegion();
  const checkBytes = share({ region });
  checkBytes('applySplit');
  region.endKey[0] = 2;
  expect(() => checkBytes('applySplit')).toThrow('applySplit changed bytes of `region`');
});
