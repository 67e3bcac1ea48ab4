/** Goal: the reference passes every graded test of the optional labs, and does so deterministically. */
import { makePool } from '#grader/run/make-pool';
import { PARTS } from '#kit/parts';

import { describeReference } from './reference-checks';

const OPTIONAL_PARTS = PARTS.filter(({ optional }) => optional === true);

const pool = makePool(1);
afterAll(() => pool.close());

describeReference(OPTIONAL_PARTS, pool, {
  'lab5a/explored-pre-votes': [55_111, 43_988, 29_358],
  'lab5c/common-majorities': [1_383],
  'lab5c/explored-changes': [160_326, 32_351],
});
