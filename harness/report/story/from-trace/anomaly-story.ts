import { ACTORS_MAX, type ActorState, type Cell, STEPS_MAX, type Step, type Story } from '#harness/report/story/story';
import type { Anomaly, AnomalyOperation, AnomalyTransaction } from '#harness/verdict/anomaly';

import type { FailedRun } from './subject';
import { isRequest } from './focus';
import { reactionsIn } from './grouping';
import { eventsOfKind, isElection } from './reactions';
import { capitalized, clipped } from './wording';

const DATABASE = 'database';
const OPERATIONS_MAX = 2;
const KEYS_MAX = 3;
const VERSIONS_MAX = 3;

/**
 * Tells an anomaly in the order of the timestamps: each transaction reads at its start, and writes at its commit.
 * @param faults are told before the verdict
 */
export function anomalyStory(anomaly: Anomaly, faults: readonly Step[]): Story {
  const { moments, name, explanation, key } = anomaly;
  const transactions = anomaly.transactions.slice(-(ACTORS_MAX - 1));
  const timed = moments
    .flatMap((moment, i) => transactions.flatMap((each) => stepAt(moment, each) ?? []).map((step) => ({ i, step })))
    .slice(-(STEPS_MAX - 1 - faults.length));
  return {
    actors: [
      ...transactions.map((transaction) => ({ name: transaction.name, kind: 'client' as const, state: {} })),
      { name: DATABASE, kind: 'machine', state: versionsUpTo(anomaly, (timed[0]?.i ?? 0) - 1) },
    ],
    steps: [
      ...timed.map(({ i, step }) => ({ ...step, state: { ...step.state, [DATABASE]: versionsUpTo(anomaly, i) } })),
      ...faults,
      { say: capitalized(explanation.length === 0 ? `${name}.` : `${name}: ${explanation[0]}`), isBroken: true },
    ],
    ...(key !== undefined && { versionedKey: key }),
  };
}

function stepAt(moment: string, { name, start, commit, status, operations }: AnomalyTransaction): Step | undefined {
  const ofKind = (kind: AnomalyOperation['kind']): AnomalyOperation[] =>
    operations.filter((each) => each.kind === kind).sort((left, right) => Number(right.isWrong) - Number(left.isWrong));
  const listed = (list: readonly AnomalyOperation[]): string =>
    list
      .slice(0, OPERATIONS_MAX)
      .map(({ key, value }) => `\`${clipped(`${key} = ${value}`, 60)}\``)
      .join(' and ');
  const knows = (cell: Cell): Pick<Step, 'state'> => ({ state: { [name]: { rows: { '': [cell] } } } });
  const [reads, writes] = [ofKind('read'), ofKind('write')];
  if (moment === commit) {
    const say = `${capitalized(name)} commits ${writes.length === 0 ? '' : `${listed(writes)} `}at ${commit}.`;
    const messages = [{ from: name, to: DATABASE, label: 'commit', is: 'ok' } as const];
    return { say, messages, ...knows({ text: `committed at ${commit}`, is: 'safe' }) };
  }
  if (moment !== start) return undefined;
  const deeds = [
    ...(reads.length === 0 ? [] : [`reads ${listed(reads)}`]),
    ...(commit !== undefined || writes.length === 0
      ? []
      : [`writes ${listed(writes)}, ${status === 'aborted' ? 'but aborts' : 'with an unknown outcome'}`]),
  ];
  return {
    say: `${capitalized(name)} starts at ${start}${deeds.map((deed) => `, and ${deed}`).join('')}.`,
    messages: reads.slice(0, 1).map(({ value }) => ({ from: DATABASE, to: name, label: clipped(value, 28) })),
    ...knows({ text: `reads as of ${start}`, ...(reads[0]?.isWrong === true && { is: 'bad' }) }),
  };
}

/** The versions of each key that are committed up to a position in `moments`. */
function versionsUpTo({ versions, moments, key: wrongKey }: Anomaly, position: number): ActorState {
  const written = [...new Set(versions.map(({ key }) => key))];
  const keys = written.sort((left, right) => Number(right === wrongKey) - Number(left === wrongKey)).slice(0, KEYS_MAX);
  const cells = (key: string): Cell[] =>
    versions
      .filter((each) => each.key === key && moments.indexOf(each.version) <= position)
      .slice(-VERSIONS_MAX)
      .map(({ value, version }) => ({ text: clipped(value, 24), note: `at ${version}` }));
  return { rows: Object.fromEntries(keys.map((key) => [key, cells(key)])) };
}

/** Tells the longest held wait that has ended during an operation of the violation, and the elections in that wait. */
export function heldWaitStep({ events, illegalOperations }: Pick<FailedRun, 'events' | 'illegalOperations'>): Step[] {
  const all = reactionsIn(events);
  const illegal = all.filter((each) => illegalOperations.some((name) => isRequest(each, name)));
  const [wait] = all
    .flatMap((each) => eventsOfKind(each, 'fault').filter(({ data }) => data.heldMs))
    .filter(({ index }) =>
      illegal.some((each) => each.events[0]!.index < index && index < (each.end?.index ?? Infinity)),
    )
    .sort((left, right) => right.data.heldMs! - left.data.heldMs!);
  if (wait === undefined) return [];
  const elections = all.filter(
    (each) => isElection(each) && each.at <= wait.at && each.at >= wait.at - wait.data.heldMs! * 1000,
  );
  // Several regions of a store count once.
  const leaders = elections.map(({ node }) => node).filter((node, i, nodes) => node !== nodes[i - 1]);
  const meanwhile = leaders.length === 0 ? '' : ` New leaders in that time: ${leaders.join(', then ')}.`;
  return [{ say: `${capitalized(wait.data.what)}.${meanwhile}`, fault: 'held' }];
}
