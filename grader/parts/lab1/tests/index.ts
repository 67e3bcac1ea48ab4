import { checkDetailsOnlyIn } from '#grader/catalogue/define-test';
import type { GradedTest } from '#grader/catalogue/graded-test';
import { padded } from '#grader/parts/scenarios/padded-tests';

import { batchInOrder } from './batches';
import { familiesApart, scanStaysInFamily } from './column-families';
import { concurrentRequests, concurrentRequestsInCrashes } from './concurrency';
import { acknowledgedSurvives, batchAtomic } from './crashes';
import { refusalsChangeNothing } from './errors';
import { realGrpc } from './grpc';
import { scanIsOneMoment } from './long-scans';
import { likeAnOrderedMap } from './ordered-map';
import { otherErrorsPassThrough } from './other-errors';
import { buffersAreCopies, closedReader, readerIsSnapshot } from './readers';
import { binaryData, deletes, missingAndEmpty, putThenGet } from './requests';
import { scanBounds } from './scans';
import { beforeStartAfterStop } from './start-and-stop';

/**
 * The event limit of each test, 15 times the reference's longest run. It stops a solution that reads in an endless
 * loop.
 */
const MAX_EVENTS = 20_000;

const STRICT = {
  'fields of errors': [refusalsChangeNothing],
  'incomplete errors': [otherErrorsPassThrough],
  'open handles': [closedReader, otherErrorsPassThrough],
};

/** lab1 StandaloneKV: 100 points. */
export const tests: readonly GradedTest[] = checkDetailsOnlyIn(STRICT, [
  putThenGet,
  missingAndEmpty,
  deletes,
  binaryData,
  familiesApart,
  scanStaysInFamily,
  scanBounds,
  scanIsOneMoment,
  readerIsSnapshot,
  closedReader,
  buffersAreCopies,
  batchInOrder,
  refusalsChangeNothing,
  otherErrorsPassThrough,
  beforeStartAfterStop,
  likeAnOrderedMap,
  acknowledgedSurvives,
  batchAtomic,
  concurrentRequests,
  concurrentRequestsInCrashes,
  realGrpc,
]).map((test) => (test.kind === 'simulated' ? padded({ ...test, maxEvents: MAX_EVENTS }) : test));
