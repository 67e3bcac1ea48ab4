import { DEFAULT_REGION_MAX_BYTES } from '#cluster/store/store-config';

import { agreeOnSettings, settingsOf, settingWarnings } from './shared-settings';

const SETTINGS = { replicas: 5, regionMaxBytes: 102_400, raft: 'production' } as const;
const RUNNING = [{ id: 2, settings: SETTINGS }];

test('a machine without options takes the settings of the running stores', () => {
  expect(agreeOnSettings({}, RUNNING)).toEqual(SETTINGS);
});

test.each([
  [{ replicas: 3 }, '--replicas 3 differs from the cluster: store 2 runs with --replicas 5.'],
  [{ regionMaxBytes: 1024 }, '--region-size 1KiB differs from the cluster: store 2 runs with --region-size 100KiB.'],
  [{ raft: 'basic' as const }, '--raft basic differs from the cluster: store 2 runs with --raft production.'],
])('%j is refused by name while another store runs, and accepted if none does', (given, message) => {
  expect(() => agreeOnSettings(given, RUNNING)).toThrow(message);
  expect(agreeOnSettings(given, [])).toEqual(given);
});

test('each machine decides for itself whether it trusts its clock', () => {
  expect(agreeOnSettings({ raft: 'trust-clocks' }, RUNNING).raft).toBe('trust-clocks');
});

test('a machine that has joined without learning the region size reports none, unlike a founder', () => {
  const initialized = new Set<number>();
  const sizeOf = (storeId: number): number | undefined => {
    const scheduler = { founders: [1], initialized, replicas: 3 };
    return settingsOf({ addresses: new Map([[storeId, 'a:1']]), initialized, scheduler }, 'basic').regionMaxBytes;
  };
  expect([sizeOf(1), sizeOf(1000)]).toEqual([DEFAULT_REGION_MAX_BYTES, undefined]);
});

test('the status names the stores that run with different settings', () => {
  const store = (id: number, replicas: number) => ({ id, inspection: { settings: { ...SETTINGS, replicas } } });
  expect(settingWarnings([store(1, 3), store(2, 3), { id: 3, inspection: {} }])).toEqual([]);
  expect(settingWarnings([store(1, 3), store(2, 5)])[0]).toBe(
    'Store 1 runs with --replicas 3, but store 2 with --replicas 5.',
  );
});
