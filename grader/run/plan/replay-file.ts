import { readFileSync, statSync } from 'node:fs';

import { NotText, decodeText } from '#kit/decode-text';
import type { Decision } from '#harness/simulation/decisions/decision';
import type { RunVariation } from '#harness/scenario/context';
import { type Fault, descriptionOf, isFaultKind } from '#harness/simulation/faults/kinds';
import { isRecord } from '#harness/workers/pool/protocol';
import { UsageError } from '#grader/usage-error';

import { currentVariation } from './stored-variation';

/** A shrunk failing run as a file, for `--replay`. */
export interface ReplayFile {
  readonly schema: 1;
  /** The test's id. */
  readonly test: string;
  readonly seed: number;
  /** It always has `steps` and `settings`, because `currentVariation` takes a file without them for an old one. */
  readonly variation: RunVariation;
}

/** The maximum size of a replay file. The largest real ones list only a few thousand operations. */
const MAX_BYTES = 10_000_000;

/** @throws UsageError if the file cannot be read or is not a replay file; the message says what is wrong with it */
export function readReplay(path: string): ReplayFile {
  const refuse = (why: string): never => {
    throw new UsageError(`--replay ${path}: ${why}. A report has such a file beside it: reports/….replay.json.`);
  };
  let content: unknown;
  try {
    if (statSync(path).size > MAX_BYTES)
      return refuse(`this file has more than ${MAX_BYTES} bytes, so it is not a replay file`);
    content = JSON.parse(decodeText(readFileSync(path)));
  } catch (error) {
    if (error instanceof UsageError) throw error;
    if (error instanceof NotText) return refuse(error.message);
    return refuse(
      error instanceof SyntaxError ? 'this file is not JSON, or its end is missing' : 'this file cannot be read',
    );
  }
  if (isRecord(content) && isRecord(content.variation))
    content = { ...content, variation: currentVariation(content.test, content.variation) };
  const problem = problemOf(content);
  return problem === undefined ? (content as ReplayFile) : refuse(`this is not a replay file: ${problem}`);
}

/** The first mistake in the content of a replay file; `undefined` if there is none. */
function problemOf(content: unknown): string | undefined {
  if (!isRecord(content) || content.schema !== 1) return 'it does not begin with "schema": 1';
  const { test, seed, variation } = content;
  if (typeof test !== 'string') return '"test" is not the id of a test';
  if (!isCount(seed)) return '"seed" is not a whole number';
  if (!isRecord(variation)) return '"variation" is not an object';
  const unknown = Object.keys(variation).find((key) => !Object.hasOwn(FIELDS, key));
  if (unknown !== undefined) return `"variation" has the unknown field ${JSON.stringify(unknown.slice(0, 40))}`;
  const wrong = Object.entries(variation).find(([key, value]) => !FIELDS[key as keyof RunVariation](value));
  return wrong && `"${wrong[0]}" of the variation has a wrong type`;
}

/** The validator for each field of a variation. */
const FIELDS: Readonly<Record<keyof RunVariation, (value: unknown) => boolean>> = {
  faults: (value) => Array.isArray(value) && value.every(isFault),
  settings: (value) => isTable(value, (setting) => typeof setting === 'boolean' || isCount(setting)),
  operations: (value) => isTable(value, (time) => typeof time === 'number' && time >= 0),
  sizes: (value) => isTable(value, (size) => isCount(size) && size >= 1),
  steps: (value) =>
    isTable(value, (steps) => isTable(steps, (position, step) => /^(?:0|[1-9]\d*)$/.test(step) && isCount(position))),
  part: (value) => isCount(value) && value >= 1,
  stores: (value) => isCount(value) && value >= 1,
  minimalLatency: (value) => typeof value === 'boolean',
  decisions: (value) => Array.isArray(value) && value.every(isDecision),
};

/**
 * Whether a value is a fault of a known kind with valid fields: counts, times, amounts, and the actors of its links.
 */
function isFault(fault: unknown): boolean {
  if (!isRecord(fault) || !isFaultKind(fault.kind)) return false;
  const { time } = descriptionOf(fault.kind);
  const values = Object.entries(fault).filter(([key]) => key !== 'kind');
  if (!values.every(([, value]) => isValue(value))) return false;
  const { fromMs, toMs } = time(fault as unknown as Fault);
  // `toMs` may be Infinity, because a clock fault has no end. If a time field is missing, the comparison fails.
  return fromMs >= 0 && toMs >= fromMs;
}

function isValue(value: unknown): boolean {
  // One end of a link can be the wildcard `any`.
  if (value === 'any') return true;
  if (typeof value === 'number') return Number.isFinite(value);
  if (Array.isArray(value)) return value.every(isValue);
  return (
    typeof value === 'boolean' ||
    (isRecord(value) && Object.values(value).every((inner) => typeof inner === 'string' || isValue(inner)))
  );
}

/** Whether a value is an object whose entries are all valid. */
function isTable(value: unknown, isValid: (entry: unknown, key: string) => boolean): boolean {
  return isRecord(value) && !Array.isArray(value) && Object.entries(value).every(([key, entry]) => isValid(entry, key));
}

function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isTime = (value: unknown): boolean => Number.isFinite(value) && (value as number) >= 0;

/** The validators for the fields of a decision, keyed by the kind of decision. */
const DECISION_FIELDS: Readonly<Record<Decision['do'], Readonly<Record<string, (value: unknown) => boolean>>>> = {
  run: { event: isText },
  drop: { event: isText },
  duplicate: { event: isText },
  delay: { event: isText, ms: isTime },
  crash: { store: isCount, unsynced: (value) => value === 'lost' || value === 'kept' },
  restart: { store: isCount },
  pause: { store: isCount },
  resume: { store: isCount },
  isolate: { store: isCount },
  rejoin: { store: isCount, except: (value = []) => Array.isArray(value) && value.every(isCount) },
  cut: { from: isCount, to: isCount },
  connect: { from: isCount, to: isCount },
  heal: {},
};

/** Whether a value from a replay file is a valid decision of the debugger. */
function isDecision(value: unknown): boolean {
  if (!isRecord(value) || !isCount(value.step) || value.step === 0) return false;
  if (typeof value.do !== 'string' || !Object.hasOwn(DECISION_FIELDS, value.do)) return false;
  return Object.entries(DECISION_FIELDS[value.do as Decision['do']]).every(([name, isValid]) => isValid(value[name]));
}
