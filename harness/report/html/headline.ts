import type { FailureReport } from '#harness/report/report-data';
import type { GradedProperty } from '#harness/verdict/property';

/** What a property promises, for those that mean the same in every test and fit into a short sentence. */
const PROMISES: ReadonlyMap<string, string> = new Map<GradedProperty, string>([
  ['durability', 'A saved write must survive a crash.'],
  ['last put', 'A get must return the last put.'],
  ['column families', 'Column families must be separate.'],
  ['linearizability', 'All answers must fit one order of the requests.'],
  ['election safety', 'A term must have at most one leader.'],
  ['elected by a majority', 'A leader needs the votes of a majority.'],
  ['one vote per term', 'A node may vote only once in a term.'],
  ['leader append-only', 'A leader may only append to its log.'],
  ['leader completeness', 'A leader must have every committed entry.'],
  ['state machine safety', 'All nodes must apply the same entries.'],
  ['monotonic commit index', 'The commit index must never decrease.'],
  ['monotonic term', 'The term must never decrease.'],
  ['snapshot isolation', 'Transactions must be isolated from each other.'],
]);

/** The promise that the run has broken, or else the title of the test. */
export function headline({ verdict, property, title }: FailureReport): string {
  return (verdict === 'violation' && PROMISES.get(property)) || title;
}
