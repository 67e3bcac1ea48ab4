import { unwatched } from './changes/watch';
import { frozen, share } from './own-data';

function makeRegion() {
  return { endKey: Uint8Array.of(1), regionEpoch: { version: 1 }, peers: [{ id: 2 }, { id: 1 }] };
}

type Change = (region: ReturnType<typeof makeRegion>) => unknown;

test.each<[string, Change]>([
  ['region.endKey', (region) => (region.endKey = Uint8Array.of(2))],
  ['region.regionEpoch.version', (region) => region.regionEpoch.version++],
  ['region.peers', (region) => region.peers.push({ id: 3 })],
  ['region.peers[0]', (region) => region.peers.sort((left, right) => left.id - right.id)],
  ['region.peers[1].id', (region) => (region.peers[1]!.id = 3)],
])('a change of %s is refused by name, and has no effect', (name, change) => {
  const region = frozen(makeRegion(), 'region');
  expect(() => change(region)).toThrow(`changed \`${name}\` in place`);
  expect(region).toEqual(makeRegion());
});

test('frozen data can be copied and printed, and sorted if that changes nothing', () => {
  const region = frozen(makeRegion(), 'region');
  region.peers.sort((left, right) => right.id - left.id);
  structuredClone(region).regionEpoch.version++;
  region.peers.slice().push({ id: 3 });
  expect(Object.getOwnPropertyDescriptor(unwatched(region), 'endKey')).toHaveProperty('value', Uint8Array.of(1));
});

test('a change of shared bytes is found after the call', () => {
  const region = makeRegion();
  const checkBytes = share({ region });
  checkBytes('applySplit');
  region.endKey[0] = 2;
  expect(() => checkBytes('applySplit')).toThrow('applySplit changed the bytes of `region.endKey`');
});
