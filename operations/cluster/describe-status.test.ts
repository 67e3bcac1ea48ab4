import { describeRegions } from './describe-status';

test('a region that was not measured does not count as empty', () => {
  expect(describeRegions([{ bytes: null }])).toBe('1 region');
  expect(describeRegions([{ bytes: null }, { bytes: 2048 }])).toBe('2 regions with at least 2.0 KiB');
  expect(describeRegions([{ bytes: 0 }, { bytes: 2048 }])).toBe('2 regions with 2.0 KiB');
});
