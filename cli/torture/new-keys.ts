import type { KvClient } from '#cluster/client/kv-client';
import { bytesOf } from '#kit/bytes';

import type { Findings } from './findings';
import { rawKey } from './key-space';

/** Padding for each value, so that regions grow large enough to split. */
const PADDING = '.'.repeat(400);
const SCAN_LIMIT = 50;

type Outcome = 'in flight' | 'answered' | 'refused' | 'unknown';

/**
 * A workload that writes each new key once, and scans the keys. It checks that an acknowledged put is never lost, and
 * that a refused put is never applied.
 */
export class NewKeys {
  /** The outcome of each put, by its key. */
  readonly outcomes = new Map<string, Outcome>();
  private readonly counts = new Map<number, number>();

  constructor(
    private readonly kv: KvClient,
    private readonly random: () => number,
    private readonly findings: Findings,
  ) {}

  async put(client: number): Promise<void> {
    const number = (this.counts.get(client) ?? 0) + 1;
    this.counts.set(client, number);
    const key = rawKey(this.random(), `new/${client}/${number}`);
    this.outcomes.set(key, 'in flight');
    const { kind } = await this.kv.put({ key: bytesOf(key), value: bytesOf(key + PADDING) });
    this.outcomes.set(key, kind);
  }

  async scan(): Promise<void> {
    await this.check(rawKey(this.random(), ''), SCAN_LIMIT);
  }

  /** @returns whether all keys could be read */
  checkAll(): Promise<boolean> {
    return this.check(rawKey(0, ''), Infinity);
  }

  private async check(from: string, limit: number): Promise<boolean> {
    const before = new Set(
      [...this.outcomes].filter(([key, outcome]) => outcome === 'answered' && key >= from).map(([key]) => key),
    );
    // A scan of all keys needs a limit above the number of puts, because the range also contains keys of other
    // workloads.
    const result = await this.kv.scan({
      startKey: bytesOf(from),
      limit: limit === Infinity ? this.outcomes.size + SCAN_LIMIT : limit,
    });
    if (result.kind !== 'answered') return false;
    const found = result.response.map(({ key, value }) => ({ key: text(key), value: text(value) }));
    const end = found.length < limit ? undefined : found.at(-1)?.key;
    this.compare(before, new Map(found.map(({ key, value }) => [key, value])), end);
    return true;
  }

  /**
   * Compares the result of a scan with the keys whose puts were acknowledged, and records each violation.
   * @param end the last key that the scan returned; `undefined` if the scan reached the end of the keys
   */
  private compare(expected: ReadonlySet<string>, found: ReadonlyMap<string, string>, end: string | undefined): void {
    for (const key of expected)
      if ((end === undefined || key <= end) && !found.has(key))
        this.findings.add(`the put of ${key} was acknowledged, and is lost`);
    for (const [key, value] of found) {
      if (!key.includes('/new/')) continue;
      if (this.outcomes.get(key) === 'refused') this.findings.add(`the put of ${key} was refused, and was applied`);
      if (value !== key + PADDING)
        this.findings.add(`${key} has the value "${value.slice(0, 60)}", which nobody has put`);
    }
  }
}

function text(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
