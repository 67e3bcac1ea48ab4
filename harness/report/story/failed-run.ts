import type { FailureReport } from '#harness/report/report-data';
import type { Failure } from '#harness/verdict/verdict';

import type { TopicName } from './topics';

/** What a story is derived from. The message is only displayed, as the last step. */
export type FailedRun = Pick<Failure, 'subject'> &
  Pick<FailureReport, 'verdict' | 'property' | 'message' | 'events' | 'faults' | 'illegalOperations' | 'anomaly'> & {
    /** The topic of the property, if it has one. */
    readonly topic: TopicName | undefined;
  };
