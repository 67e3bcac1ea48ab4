import { quantity } from '#kit/quantity';
import { engineTitle } from '#server/leveldb/files/format-file';
import type { ClusterStatus, StoreStatus } from '#server/supervisor/cluster-status';
import { healthOf, type StoreCondition } from '#server/supervisor/health';

import { adviceFor, describeStalled, describeUnreachable } from './advice';
import { describeHealth } from './describe-health';

const HEADER = ['store', 'address', 'process', 'state', 'regions', 'leaders'];
/** The index of the first numeric column. Numeric columns are right-aligned. */
const FIRST_NUMBER = 4;

/** Formats the status of a cluster as human-readable lines. */
export function describeStatus(status: ClusterStatus): string[] {
  const health = healthOf(status);
  if (health.verdict === 'stopped') return [describeHealth(health, status)];
  const rows = [HEADER, ...status.stores.map((store) => rowOf(store, health.stores[store.id]!, status))];
  const widths = HEADER.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)));
  const lines = rows.map((row) =>
    row
      .map((cell, column) => (column < FIRST_NUMBER ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!)))
      .join('  '),
  );
  return [
    ...lines,
    '',
    ...(health.verdict === 'healthy' ? [] : [describeHealth(health, status)]),
    ...machines(status),
    ...engines(status),
    ...summary(status),
    ...status.stores.flatMap(problemOf),
    ...describeUnreachable(status),
    ...adviceFor(status, { isDisturbed: health.verdict === 'starting' }),
    ...describeWarnings(status),
  ];
}

/** The warnings about stalled replicas and about machines. */
export function describeWarnings(status: ClusterStatus): string[] {
  const warnings = [...describeStalled(status), ...status.warnings];
  return warnings.length === 0 ? [] : ['', 'Warning:', ...warnings.map((warning) => `  ${warning}`)];
}

/** One line per machine, if there are several. */
function machines({ stores }: ClusterStatus): string[] {
  const names = [...new Set(stores.flatMap(({ machine }) => machine ?? []))];
  if (names.length < 2) return [];
  return names.map((name) => {
    const ids = stores.filter(({ machine }) => machine === name).map(({ id }) => id);
    return `Machine ${name} has ${ids.length === 1 ? 'store' : 'stores'} ${ids.join(', ')}.`;
  });
}

/** One line per engine other than LevelDB. */
function engines({ stores }: ClusterStatus): string[] {
  const names = [...new Set(stores.flatMap(({ engine = 'level' }) => (engine === 'level' ? [] : engine)))];
  return names.map((name) => {
    const ids = stores.filter(({ engine }) => engine === name).map(({ id }) => id);
    return `${ids.length === 1 ? `Store ${ids[0]} uses` : `Stores ${ids.join(', ')} use`} ${engineTitle(name)}.`;
  });
}

function rowOf(store: StoreStatus, condition: StoreCondition, status: ClusterStatus): string[] {
  const { id, address, process, regions, leaders } = store;
  const state = id === status.scheduler ? `${condition}, scheduler` : condition;
  const counts = status.regions.length === 0 ? ['-', '-'] : [String(regions), String(leaders)];
  return [String(id), address ?? '-', String(process ?? '-'), state, ...counts];
}

function problemOf({ id, state, process, answers, problem, isStarting, isPaused }: StoreStatus): string[] {
  if (isStarting) return [];
  if (isPaused) return [`store ${id} is paused. Resume it on the status page.`];
  if (state === 'down') return [problem?.message ?? `store ${id} is down.`];
  return process !== null && answers === false
    ? [`store ${id} does not answer: it is paused, busy, or in an endless loop.`]
    : [];
}

function summary(status: ClusterStatus): string[] {
  const { regions, replicas } = status;
  if (regions.length === 0) return ['The regions are unknown, because no store has reported any.'];
  const down = new Set(
    status.stores.filter((store) => store.state === 'down' && !store.isStarting).map(({ id }) => id),
  );
  const degraded = regions.filter(({ stores }) => stores.some((id) => down.has(id))).length;
  const incomplete = regions.filter(({ stores, learners }) => stores.length - learners.length < replicas).length;
  const learning = regions.filter(({ learners }) => learners.length > 0).length;
  const joint = regions.filter((region) => region.joint !== null).length;
  const leaderless = regions.filter(({ leader, isElecting }) => leader === null && !isElecting).length;
  const electing = regions.filter(({ isElecting }) => isElecting).length;
  return [
    `${describeRegions(regions)}, ${quantity(replicas, 'replica')} each.`,
    ...(incomplete > 0 ? [`${quantity(incomplete, 'region has', 'regions have')} fewer replicas.`] : []),
    ...(degraded > 0 ? [`${quantity(degraded, 'region has', 'regions have')} a replica on a store that is down.`] : []),
    ...(learning > 0
      ? [`${quantity(learning, 'region has', 'regions have')} a learner: a replica that does not vote.`]
      : []),
    ...(joint > 0
      ? [`${quantity(joint, 'region is', 'regions are')} in a joint configuration: its replicas are changing.`]
      : []),
    ...(electing > 0 ? [`${quantity(electing, 'region is', 'regions are')} electing a leader.`] : []),
    ...(leaderless > 0 ? [`${quantity(leaderless, 'region has', 'regions have')} no leader now.`] : []),
  ];
}

/** A region has no size until its leader has measured it, which never happens in a solution without lab3. */
export function describeRegions(regions: readonly { readonly bytes: number | null }[]): string {
  const count = quantity(regions.length, 'region');
  const sizes = regions.flatMap(({ bytes }) => bytes ?? []);
  if (sizes.length === 0) return count;
  const total = describeBytes(sizes.reduce((sum, bytes) => sum + bytes, 0));
  return `${count} with ${sizes.length < regions.length ? 'at least ' : ''}${total}`;
}

export function describeBytes(bytes: number): string {
  if (bytes < 1024) return quantity(bytes, 'byte');
  const power = Math.min(3, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** power).toFixed(1)} ${['KiB', 'MiB', 'GiB'][power - 1]}`;
}
