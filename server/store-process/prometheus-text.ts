import { requestCount, DURATION_LIMITS_SECONDS, type StoreMetrics } from './store-metrics';

/** The content type of Prometheus's text exposition format, version 0.0.4. */
export const PROMETHEUS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** A store of a cluster, as its metrics describe it. */
export interface MeasuredStore {
  readonly id: number;
  /** The number of regions that have a replica on the store. */
  readonly regions: number;
  /** The number of regions that the store leads. */
  readonly leaders: number;
  /** `undefined` if the store does not run or does not answer. */
  readonly metrics: StoreMetrics | undefined;
}

type Labels = Readonly<Record<string, string | number>>;

interface Sample {
  readonly labels: Labels;
  readonly value: number;
  /** For the samples of a histogram: `_bucket`, `_sum` or `_count`. */
  readonly suffix?: string;
}

interface Metric {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly help: string;
}

interface Family extends Metric {
  /** The samples of a store that answers. */
  readonly of: (metrics: StoreMetrics, store: number) => readonly Sample[];
}

function single(
  name: string,
  type: 'counter' | 'gauge',
  help: string,
  valueOf: (metrics: StoreMetrics) => number,
): Family {
  return { name, type, help, of: (metrics, store) => [{ labels: { store }, value: valueOf(metrics) }] };
}

const FAMILIES: readonly Family[] = [
  {
    name: 'typekv_request_duration_seconds',
    type: 'histogram',
    help: 'Answered requests of clients by their duration.',
    of: durations,
  },
  {
    name: 'typekv_requests_refused_total',
    type: 'counter',
    help: 'Answers that were an error: the store does not lead the region, for example.',
    of: ({ requests }, store) =>
      Object.entries(requests).map(([method, { refused }]) => ({ labels: { store, method }, value: refused })),
  },
  single(
    'typekv_raft_term_changes_total',
    'counter',
    'How often a peer has moved to a later term.',
    ({ termChanges }) => termChanges,
  ),
  single('typekv_raft_log_entries', 'gauge', 'Entries in the logs of all peers.', ({ logEntries }) => logEntries),
  single(
    'typekv_synced_writes_total',
    'counter',
    'Writes that were synced to disk.',
    ({ syncedWrites }) => syncedWrites,
  ),
  single('process_cpu_seconds_total', 'counter', 'Processor time of the process.', ({ cpuSeconds }) => cpuSeconds),
  single('process_resident_memory_bytes', 'gauge', 'Memory of the process.', ({ memoryBytes }) => memoryBytes),
  single(
    'process_start_time_seconds',
    'gauge',
    'Start of the process, in seconds since 1970.',
    ({ startTime }) => startTime,
  ),
];

/** The gauges that a store has even if it does not answer. */
const GAUGES_OF_ALL: readonly (Metric & { readonly of: (store: MeasuredStore) => number })[] = [
  {
    name: 'typekv_store_up',
    type: 'gauge',
    help: 'Whether the store answers.',
    of: ({ metrics }) => (metrics === undefined ? 0 : 1),
  },
  { name: 'typekv_regions', type: 'gauge', help: 'Regions with a replica on the store.', of: ({ regions }) => regions },
  { name: 'typekv_regions_led', type: 'gauge', help: 'Regions that the store leads.', of: ({ leaders }) => leaders },
];

/** All metrics, for the manual. */
export const METRICS: readonly Metric[] = [...GAUGES_OF_ALL, ...FAMILIES];

/**
 * The metrics of a cluster in Prometheus's text format. A store that does not answer has only the gauges for being up,
 * regions and leaders.
 */
export function prometheusText(stores: readonly MeasuredStore[]): string {
  return [
    ...GAUGES_OF_ALL.map((known) =>
      family(
        known,
        stores.map((store) => ({ labels: { store: store.id }, value: known.of(store) })),
      ),
    ),
    ...FAMILIES.map((known) =>
      family(
        known,
        stores.flatMap(({ id, metrics }) => (metrics === undefined ? [] : known.of(metrics, id))),
      ),
    ),
  ].join('');
}

/** The samples of the histogram of request durations. Prometheus expects cumulative buckets. */
function durations({ requests }: StoreMetrics, store: number): Sample[] {
  return Object.entries(requests).flatMap(([method, request]) => {
    let value = 0;
    const buckets = request.byDuration.map((count, i) => {
      const labels = { store, method, le: DURATION_LIMITS_SECONDS[i] ?? '+Inf' };
      return { suffix: '_bucket', labels, value: (value += count) };
    });
    const labels = { store, method };
    return [
      ...buckets,
      { suffix: '_sum', labels, value: request.seconds },
      { suffix: '_count', labels, value: requestCount(request) },
    ];
  });
}

/** Formats one metric family. Labels need no escaping, because they are only numbers and method names. */
function family({ name, type, help }: Metric, samples: readonly Sample[]): string {
  const lines = samples.map(({ suffix = '', labels, value }) => {
    const named = Object.entries(labels).map(([label, text]) => `${label}="${text}"`);
    return `${name}${suffix}{${named.join(',')}} ${value}\n`;
  });
  return `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${lines.join('')}`;
}
