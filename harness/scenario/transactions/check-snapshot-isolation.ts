import { describeAnomaly } from '#harness/checkers/snapshot-isolation/explain/describe-anomaly';
import { explainAnomaly } from '#harness/checkers/snapshot-isolation/explain/explain-anomaly';
import type { Violation } from '#harness/checkers/snapshot-isolation/snapshot-isolation-result';
import { checkTimestamps } from '#harness/checkers/snapshot-isolation/timestamp-sweep';
import { RunFailed, unknown } from '#harness/verdict/verdict';

import { RunEvidence } from './run-evidence';
import type { TransactionLog } from './transaction-log';
import type { TransactionCluster } from './transaction-cluster';

/** The checker's initial step budget, which takes about one second. */
const STEPS = 1_000_000;

/**
 * Throws a violation if the transactions did not have snapshot isolation. If the checker exceeds its step budget, it
 * runs again with ten times as many steps. If it exceeds that budget too, the verdict is `unknown`, which does not
 * lower the grade.
 *
 * @param log default: the transactions that have ended
 */
export function checkSnapshotIsolation(cluster: TransactionCluster, log = cluster.log): void {
  for (const maxSteps of [STEPS, 10 * STEPS]) {
    const result = checkTimestamps(log.transactions, { maxSteps });
    if (result.verdict === 'consistent') return;
    if (result.verdict === 'violation') throw explained(cluster, log, result);
  }
  throw unknown(
    `The checker of snapshot isolation found no answer in ${10 * STEPS} steps.\n` +
      "The test's author can use fewer concurrent transactions, or fewer faults that leave an outcome unknown.",
  );
}

function explained({ requests, group }: TransactionCluster, log: TransactionLog, violation: Violation): RunFailed {
  const evidence = new RunEvidence(log.transactions, requests, group, (transaction) => log.nameOf(transaction));
  const anomaly = explainAnomaly(log.transactions, violation, evidence);
  const message = describeAnomaly(anomaly);
  const operations = log.operationsOf(violation.transactions);
  return new RunFailed({
    verdict: 'violation',
    property: 'snapshot isolation',
    message,
    operations,
    anomaly,
    unsafe: true,
  });
}
