/** Runs the seeds of a fuzz test, in a file `*.fuzz.acceptance.test.ts`. See tests/README.md. */
import { RandomIntegers } from '#harness/checkers/linearizability/testing/random-integers';

/**
 * Calls `check` with the seeds from 1 to `seeds`. With the variable `FUZZ_SECONDS`, it continues with more seeds for
 * that long, and prints how many inputs it has tried. `FUZZ_SEED` runs only one seed.
 * @param check generates inputs from `random` alone, and asserts the claim. It returns their number
 */
export async function fuzz(
  name: string,
  seeds: number,
  check: (random: RandomIntegers) => number | Promise<number>,
): Promise<void> {
  const { FUZZ_SEED, FUZZ_SECONDS } = process.env;
  const run = async (seed: number): Promise<number> => {
    try {
      return await check(new RandomIntegers(seed));
    } catch (error) {
      const { stack = String(error) } = error as Error;
      throw new Error(`${name} fails with FUZZ_SEED=${seed}: ${stack}`, { cause: error });
    }
  };
  if (FUZZ_SEED !== undefined) return void (await run(Number(FUZZ_SEED)));
  const end = Date.now() + 1_000 * Number(FUZZ_SECONDS ?? 0);
  let [seed, inputs] = [0, 0];
  while (seed < seeds || Date.now() < end) inputs += await run(++seed);
  if (FUZZ_SECONDS !== undefined) process.stderr.write(`${name}: ${inputs} inputs of ${seed} seeds\n`);
}

/** Values at the borders of integers of one to four bytes, and the characters that end or nest something in a text. */
const SPECIAL_BYTES = [0x00, 0x01, 0x7f, 0x80, 0xfe, 0xff, ...Buffer.from('\n"\\/[{,-9')];

/** Returns a copy with up to four random changes: a run of bytes is replaced, removed, repeated, or ends the data. */
export function mutatedBytes(random: RandomIntegers, original: Uint8Array): Buffer {
  let bytes = Buffer.from(original);
  for (let changes = 1 + random.below(4); changes > 0; changes--) {
    const start = random.below(bytes.length);
    const end = Math.min(bytes.length, start + random.pick([1, 1, 2, 4, 64]));
    const [before, run, after] = [bytes.subarray(0, start), bytes.subarray(start, end), bytes.subarray(end)];
    const change = random.pick<() => Uint8Array[]>([
      () => [before, run.map(() => random.below(256)), after],
      () => [before, Buffer.alloc(run.length, random.pick(SPECIAL_BYTES)), after],
      () => [before, after],
      () => [before, ...Array<Uint8Array>(random.pick([2, 100])).fill(run), after],
      () => [before],
    ]);
    bytes = Buffer.concat(change());
  }
  return bytes;
}

export interface Mutations {
  /** The replacements. One with the type of the replaced value is preferred. */
  readonly values: readonly unknown[];
  /** Chooses a field of an object, given those that it has. It may choose a new one. */
  pickField(names: readonly string[]): string;
}

/** Returns a copy of parsed JSON in which one value, at any depth, is replaced or removed. */
export function mutatedValue(random: RandomIntegers, value: unknown, mutations: Mutations, depth = 0): unknown {
  const names = typeof value === 'object' && value !== null ? Object.keys(value) : [];
  if (names.length === 0 || (depth > 0 && random.chance(10))) {
    const { values } = mutations;
    return random.pick(random.chance(60) ? values.filter((each) => typeof each === typeof value) : values);
  }
  const name = Array.isArray(value) ? random.pick(names) : mutations.pickField(names);
  const child = mutatedValue(random, (value as Record<string, unknown>)[name], mutations, depth + 1);
  if (!Array.isArray(value)) return { ...(value as object), [name]: child };
  return value.toSpliced(Number(name), 1, ...random.pick([[child], [child], [child], [], [child, value[0]]]));
}
