import type { Reporting } from '#harness/simulation/simulation';
import { answerFacts, printResult } from '#harness/trace/print-answer';
import { nameRequest, printRequest, printResponse, requestFacts } from '#harness/trace/print-request';
import { batchFacts, recordFacts } from '#harness/trace/record-facts';
import { describeKey, describeRecord } from '#kit/store/describe-record';

import { DatabaseChangeNotes } from './database-change-notes';

/** Lets the events of a run describe Raft's state, the store's records, and the requests of transactions. */
export const DATABASE_REPORTING: Reporting = {
  printers: {
    request: printRequest,
    requestName: nameRequest,
    response: printResponse,
    answer: printResult,
    key: describeKey,
    record: describeRecord,
    batch: batchFacts,
    requestFacts,
    answerFacts,
    recordFacts,
  },
  ChangeNotes: DatabaseChangeNotes,
};
