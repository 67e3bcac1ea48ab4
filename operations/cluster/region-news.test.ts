import type { PeerInspection } from '#server/store-process/store-inspection';
import { samplePeer } from '#server/store-process/testing/sample-peer';

import { RegionNews } from './region-news';

function region(regionId: number, term: number, stores: readonly number[] = [1, 2, 3]): PeerInspection {
  return samplePeer({ regionId, term, stores });
}

test('one region that does not change is no news; splits and moves are one line, and are not repeated', () => {
  const news = new RegionNews();
  news.leads(1, region(1, 5), 0);
  expect(news.summary()).toBeUndefined();
  for (const id of [4, 5]) news.leads(1, region(id, 6), 0);
  news.leads(1, region(1, 5, [1, 2, 4]), 0);
  expect(news.summary()).toBe('3 regions: 3 on store 1, 3 on store 2, 2 on store 3, 1 on store 4.');
  expect(news.summary()).toBeUndefined();
});

test('after the end of a store, one line says when the last of its regions has a leader again', () => {
  const news = new RegionNews();
  for (const id of [1, 4, 5]) news.leads(id === 5 ? 2 : 1, region(id, 5), 0);
  news.ended(1, 1_000);
  expect(news.leads(2, region(1, 6), 1_500)).toBeUndefined();
  // A late message from the old leader is ignored.
  expect(news.leads(1, region(4, 5), 1_600)).toBeUndefined();
  expect(news.leads(3, region(4, 6), 2_200)).toBe('All 3 regions have a leader again, after 1.2 s.');
  expect(news.leads(2, region(4, 7), 2_300)).toBeUndefined();
});
