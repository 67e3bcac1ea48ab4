/**
 * Goal: an import succeeds or names what is wrong with the export, and the cluster stays usable. Method: mutate the
 * fields, lines and bytes of exports of both versions, mostly with right checksums, and import them into a production
 * store on loopback. Then write a key, and use the schema of SQL.
 */
import { Readable } from 'node:stream';

import { SQL_PREFIX } from '#cluster/keys/key-ranges';
import type { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';
import { fuzz, mutatedBytes, mutatedValue } from '#harness/testing/fuzz';
import { RELEASED_FILES } from '#harness/testing/released-files';
import { requireModule } from '#harness/testing/require-module';
import { bytesOf } from '#kit/bytes';
import { findColumn, findIndex } from '#kit/sql/table';
import { type LoopbackStore, startLoopbackStore } from '#server/store-process/testing/loopback-store';
import { SCHEMA_KEY, decodeSchema, findTable } from '#sql/catalogue/schema';

import { type DumpHeader, checksumOf, parseDumpLine } from './dump-format';
import { importData } from './import';

const EXPORTS_PER_SEED = 20;
/** Imports add tables and move the timestamps far ahead, so a long search needs new clusters. */
const SEEDS_PER_STORE = 10;
const TIMES = { timeoutMs: 20_000, tryTimeoutMs: 20_000 };

type Fields = Record<string, unknown>;

const RELEASED = RELEASED_FILES.of('0.6.0')
  .readText('export.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as Fields);
const SCHEMA = RELEASED[1]!;
const ENTRIES = RELEASED.slice(2, -1);

/** It is replaced in the finished text, because `JSON.stringify` cannot write so many levels. */
const NESTED = '@nested@';
const withNesting = (text: string): string => text.replaceAll(`"${NESTED}"`, '['.repeat(20_000) + ']'.repeat(20_000));

const NUMBERS = [0, -1, 0.5, 99, 2 ** 32 - 1, 2 ** 53, 1e300];
const TEXTS = ['', 'lock', 'write', 'sql', 'schema', 'reserved', '__proto__', '\ud800', 'k'.repeat(5_000), NESTED];
const ODD_VALUES = [...NUMBERS, ...TEXTS, undefined, null, true, [], [null], {}, { hex: 'f'.repeat(20) }, { hex: 'f' }];
const TIMESTAMPS = [undefined, '0', '-1', '1e9', ...[2n ** 61n, 2n ** 62n, 2n ** 63n, 2n ** 64n].map(String)];

function mutatedFields(random: RandomIntegers, fields: Fields): Fields {
  const pickField = (names: readonly string[]): string =>
    random.pick([...names, random.pick(['cf', 'space', 'views'])]);
  return mutatedValue(random, fields, { values: ODD_VALUES, pickField }) as Fields;
}

/** The tables get new names, because the cluster has those of earlier imports. */
function anySchema(random: RandomIntegers): Fields {
  const schema = JSON.parse(SCHEMA['value'] as string) as { tables: Fields[] };
  for (const table of schema.tables) table['name'] = `t${random.below(2 ** 30)}`;
  return { ...SCHEMA, value: withNesting(JSON.stringify(random.chance(70) ? mutatedFields(random, schema) : schema)) };
}

function withChecksum(header: Fields, number: number, fields: Fields): Fields {
  try {
    const line = parseDumpLine(JSON.stringify(fields));
    if (line.kind !== 'entry') return fields;
    return { ...fields, n: number, crc: checksumOf(header as unknown as DumpHeader, number, line.entry) };
  } catch {
    return fields;
  }
}

function anyExport(random: RandomIntegers): Uint8Array {
  const sometimes = (fields: Fields): Fields => (random.chance(6) ? mutatedFields(random, fields) : fields);
  const isFirstVersion = random.chance(30);
  const hasSql = !isFirstVersion && random.chance(60);
  // With tables, a leap of the timestamps waits for the leases of SQL servers.
  const timestamp = hasSql ? String(random.below(2 ** 30)) : random.pick(random.chance(30) ? TIMESTAMPS : ['7']);
  const header = sometimes({ typekv: isFirstVersion ? 1 : 2, timestamp });
  const choices = ENTRIES.filter(({ space }) => hasSql || space === undefined);
  const entries = [...(hasSql ? [anySchema(random)] : []), ...[1, 2, 3].map(() => random.pick(choices))]
    .map(({ n: _, crc: __, ...fields }) => sometimes(fields))
    .map((fields, i) => (isFirstVersion ? fields : withChecksum(header, i + 1, fields)));
  const lines = [header, ...entries, sometimes({ entries: entries.length })].map((line) => JSON.stringify(line));
  if (random.chance(8)) lines.splice(random.below(lines.length), random.below(2), random.pick([...lines, '']));
  const text = withNesting(`${lines.join('\n')}\n`);
  const bytes = random.chance(10) ? Buffer.from(`\ufeff${text}`, 'utf16le') : Buffer.from(text);
  return random.chance(15) ? mutatedBytes(random, bytes) : bytes;
}

let store: LoopbackStore;
const start = async (): Promise<void> => void (store = await startLoopbackStore({ load: requireModule }));
beforeAll(start);
afterAll(() => store.stop());

/** Writes a key, and reads the schema as a SQL server does for its next statement. */
async function checkService(): Promise<void> {
  const client = store.client.transactions({ ...TIMES, keyPrefix: SQL_PREFIX, usesOnePhaseCommit: true });
  const schema = await client.run(async (transaction) => {
    transaction.put(bytesOf('next'), bytesOf('request'));
    return decodeSchema(await transaction.get(SCHEMA_KEY));
  });
  expect(schema.nextTableId | 0).toBe(schema.nextTableId);
  for (const table of schema.tables) {
    expect(findTable(schema, table.database, table.name)).toBeDefined();
    expect(table.id).toBeLessThan(schema.nextTableId);
    expect([findColumn(table, 'no such'), findIndex(table, 'no such')]).toEqual([undefined, undefined]);
  }
  expect(store.failures).toEqual([]);
}

test('an import succeeds or names what is wrong, and the cluster stays usable', async () => {
  let seeds = 0;
  await fuzz('exports', 3, async (random) => {
    if (++seeds % SEEDS_PER_STORE === 0) await store.stop().then(start);
    for (let i = 0; i < EXPORTS_PER_SEED; i++) {
      const bytes = anyExport(random);
      const input = { read: () => Readable.from([bytes]), isRepeatable: random.chance(50) };
      const { error } = await importData(store.client, TIMES, input, 0);
      if (error !== undefined && !['UsageError', 'TypeKVError', 'RequestRefused'].includes(error.name)) throw error;
    }
    await checkService();
    return EXPORTS_PER_SEED;
  });
});
