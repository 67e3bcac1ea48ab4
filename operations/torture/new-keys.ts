import type { KvClient } from '#cluster/client/kv-client';
import { bytesOf } from '#kit/bytes';

import type { Findings } from './findings';
import { rawKey } from './key-space';

/** The padding of each value, so that regions grow large enough to split. A few large values split a region at once. */
const PADDING = { small: '.'.repeat(100), large: '.'.repeat(2_000) };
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
    private readonly kv: Pick<KvClient, 'put' | 'scan'>,
    private readonly random: () => number,
    private readonly findings: Findings,
  ) {}

  /** @param largeAt the position of a large value in the key space, from 0 to 1. Default: a small value, anywhere */
  async put(client: number, largeAt?: number): Promise<void> {
    const number = (this.counts.get(client) ?? 0) + 1;
    this.counts.set(client, number);
    const key = rawKey(largeAt ?? this.random(), `new/${client}/${number}${largeAt === undefined ? '' : '/large'}`);
    this.outcomes.set(key, 'in flight');
    const { kind } = await this.kv.put({ key: bytesOf(key), value: bytesOf(valueOf(key)) });
    this.outcomes.set(key, kind);
  }

  async scan(): Promise<void> {
    await this.check(rawKey(this.random(), ''), SCAN_LIMIT);
  }

  /** @returns whether all keys could be read */
  checkAll(): Promise<boolean> {
    return this.check(rawKey(0, ''), Infinity);
  }

  /** The keys whose puts were acknowledged so far. */
  acknowledged(): string[] {
    return [...this.outcomes].filter(([, outcome]) => outcome === 'answered').map(([key]) => key);
  }

  /**
   * Checks a copy of the cluster.
   * @param expected the keys that the copy must have
   * @returns whether all keys could be read
   */
  checkCopy(name: string, kv: KvClient, expected: readonly string[]): Promise<boolean> {
    return this.check(rawKey(0, ''), Infinity, { kv, expected, prefix: `${name}: ` });
  }

  private async check(
    from: string,
    limit: number,
    { kv, expected, prefix } = { kv: this.kv, expected: this.acknowledged() as readonly string[], prefix: '' },
  ): Promise<boolean> {
    const before = new Set(expected.filter((key) => key >= from));
    // A scan of all keys needs a limit above the number of puts, because the range also contains keys of other
    // workloads.
    const result = await kv.scan({
      startKey: bytesOf(from),
      limit: limit === Infinity ? this.outcomes.size + SCAN_LIMIT : limit,
    });
    if (result.kind !== 'answered') return false;
    const found = result.response.map(({ key, value }) => ({ key: text(key), value: text(value) }));
    const end = found.length < limit ? undefined : found.at(-1)?.key;
    for (const problem of this.compare(before, new Map(found.map(({ key, value }) => [key, value])), end))
      this.findings.add(prefix + problem);
    return true;
  }

  /**
   * Compares the result of a scan with the keys whose puts were acknowledged, and yields each violation.
   * @param end the last key that the scan returned; `undefined` if the scan reached the end of the keys
   */
  private *compare(
    expected: ReadonlySet<string>,
    found: ReadonlyMap<string, string>,
    end: string | undefined,
  ): Generator<string> {
    for (const key of expected)
      if ((end === undefined || key <= end) && !found.has(key)) yield `the put of ${key} was acknowledged, and is lost`;
    for (const [key, value] of found) {
      if (!key.includes('/new/')) continue;
      if (this.outcomes.get(key) === 'refused') yield `the put of ${key} was refused, and was applied`;
      if (value !== valueOf(key)) yield `${key} has the value "${value.slice(0, 60)}", which nobody has put`;
    }
  }
}

function valueOf(key: string): string {
  return key + (key.endsWith('/large') ? PADDING.large : PADDING.small);
}

function text(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
