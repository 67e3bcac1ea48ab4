import type { Anomaly, AnomalyOperation, AnomalyTransaction } from '#harness/verdict/anomaly';
import { ACTORS_MAX, type Cell, SENTENCE_MAX, STEPS_MAX, type Step, type Story } from '#harness/story/story';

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
  const { moments, name, explanation } = anomaly;
  const transactions = anomaly.transactions.slice(-(ACTORS_MAX - 1));
  const timed = moments
    .flatMap((moment) =>
      transactions.flatMap((transaction) => stepAt(moment, transaction).map((step) => ({ moment, step }))),
    )
    .slice(-(STEPS_MAX - 1 - faults.length));
  const versionsUpTo = (position: number): { rows: Record<string, Cell[]> } => ({
    rows: versionRows(anomaly, position),
  });
  return {
    actors: [
      ...transactions.map((transaction) => ({ name: transaction.name, kind: 'client' as const, state: {} })),
      { name: DATABASE, kind: 'machine', state: versionsUpTo(moments.indexOf(timed[0]?.moment ?? '') - 1) },
    ],
    steps: [
      ...timed.map(({ moment, step }) => ({
        ...step,
        state: { ...step.state, [DATABASE]: versionsUpTo(moments.indexOf(moment)) },
      })),
      ...faults,
      {
        say: clipped(`${capitalized(name)}${explanation.length === 0 ? '.' : `: ${explanation[0]}`}`, SENTENCE_MAX),
        isBroken: true,
      },
    ],
  };
}

function stepAt(moment: string, { name, start, commit, status, operations }: AnomalyTransaction): Step[] {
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
    return [
      {
        say,
        messages: [{ from: name, to: DATABASE, label: 'commit', is: 'ok' }],
        ...knows({ text: `committed at ${commit}`, is: 'safe' }),
      },
    ];
  }
  if (moment !== start) return [];
  const deeds = [
    ...(reads.length === 0 ? [] : [`reads ${listed(reads)}`]),
    ...(commit !== undefined || writes.length === 0
      ? []
      : [`writes ${listed(writes)}, ${status === 'aborted' ? 'but aborts' : 'with an unknown outcome'}`]),
  ];
  return [
    {
      say: `${capitalized(name)} starts at ${start}${deeds.map((deed) => `, and ${deed}`).join('')}.`,
      messages: reads.slice(0, 1).map(({ value }) => ({ from: DATABASE, to: name, label: clipped(value, 28) })),
      ...knows({ text: `reads as of ${start}`, ...(reads[0]?.isWrong === true && { is: 'bad' }) }),
    },
  ];
}

/** The versions of each key that are committed up to a position in `moments`. */
function versionRows({ versions, moments }: Anomaly, position: number): Record<string, Cell[]> {
  const keys = [...new Set(versions.map(({ key }) => key))].slice(0, KEYS_MAX);
  const cells = (key: string): Cell[] =>
    versions
      .filter((each) => each.key === key && moments.indexOf(each.version) <= position)
      .slice(-VERSIONS_MAX)
      .map(({ value, version }) => ({ text: clipped(value, 24), note: `at ${version}` }));
  return Object.fromEntries(keys.map((key) => [key, cells(key)]));
}
