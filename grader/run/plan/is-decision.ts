import { isRecord } from '#harness/workers/pool/protocol';
import type { Decision } from '#harness/simulation/decisions/decision';

const isText = (value: unknown): boolean => typeof value === 'string';
const isWhole = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isTime = (value: unknown): boolean => Number.isFinite(value) && (value as number) >= 0;

/** The validators for the fields of a decision, keyed by the kind of decision. */
const FIELDS: Readonly<Record<Decision['do'], Readonly<Record<string, (value: unknown) => boolean>>>> = {
  run: { event: isText },
  drop: { event: isText },
  duplicate: { event: isText },
  delay: { event: isText, ms: isTime },
  crash: { store: isWhole, unsynced: (value) => value === 'lost' || value === 'kept' },
  restart: { store: isWhole },
  pause: { store: isWhole },
  resume: { store: isWhole },
  isolate: { store: isWhole },
  rejoin: { store: isWhole },
  cut: { from: isWhole, to: isWhole },
  connect: { from: isWhole, to: isWhole },
  heal: {},
};

/** Whether a value from a replay file is a valid decision of the debugger. */
export function isDecision(value: unknown): boolean {
  if (!isRecord(value) || !isWhole(value.step) || value.step === 0) return false;
  if (typeof value.do !== 'string' || !Object.hasOwn(FIELDS, value.do)) return false;
  return Object.entries(FIELDS[value.do as Decision['do']]).every(([name, isValid]) => isValid(value[name]));
}
