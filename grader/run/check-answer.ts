import { isSubject } from '#harness/verdict/subject';
import { isRecord } from '#harness/workers/pool/protocol';
import { type GradeTask, MAX_PRINTED_LINES, type TaskResult } from '#grader/worker/task';
import { isCourseRule } from '#harness/verdict/course-rules';

import { areOmissions } from './explain/omissions';

/**
 * Validates a worker's answer against its task. A worker runs the solution's code, so the parent does not trust it: an
 * answer with the wrong shape, other seeds or an unreasonable size fails the test.
 */
export function isTaskResult(value: unknown, task: GradeTask): value is TaskResult {
  if (!isRecord(value) || value.kind !== task.kind) return false;
  if (!areOmissions(value.omissions ?? [])) return false;
  if (task.kind === 'guess') return value.guess === undefined || isLineClue(value.guess, 'guess');
  if (task.kind === 'trial') return isTrial(value);
  if (task.kind === 'call') return value.found === undefined || isFoundCall(value.found);
  if (task.kind === 'throw') return value.found === undefined || isThrowStop(value.found);
  if (task.kind === 'explain')
    return (
      isHash(value.traceHash) &&
      Array.isArray(value.original) &&
      isExplained(value.explained) &&
      (value.checked === undefined || areCheckedCalls(value.checked))
    );
  const { runs, failure, covered, output, reloaded, overlaid = [], failingPath = [] } = value;
  if (!Array.isArray(runs) || runs.length > task.seeds || !runs.every((run, i) => isRun(run, task.firstSeed + i)))
    return false;
  return (
    (failure === undefined || isFailure(failure)) &&
    Array.isArray(covered) &&
    covered.every(isShortText) &&
    Array.isArray(overlaid) &&
    overlaid.every(isShortText) &&
    (reloaded === undefined || (isRecord(reloaded) && isText(reloaded.place) && isText(reloaded.what))) &&
    Array.isArray(failingPath) &&
    failingPath.every(isText) &&
    isOutput(output)
  );
}

/** Whether a worker may report this number of completed seeds. */
export function isSeedCount(value: unknown, task: GradeTask): value is number {
  return (
    Number.isSafeInteger(value) && (value as number) >= 0 && task.kind === 'seeds' && (value as number) <= task.seeds
  );
}

function isThrowStop(stop: unknown): boolean {
  if (!isRecord(stop) || !isText(stop.file) || (stop.at !== 'error' && stop.at !== 'start')) return false;
  return Number.isSafeInteger(stop.offset) && Number.isSafeInteger(stop.number);
}

function isRun(run: unknown, seed: number): boolean {
  if (!isRecord(run) || run.seed !== seed || !isHash(run.traceHash)) return false;
  if (run.figures !== undefined && !areFigures(run.figures)) return false;
  return [run.events, run.virtualMs].every(
    (number) => typeof number === 'number' && number >= 0 && Number.isFinite(number),
  );
}

const MAX_FIGURES = 100;

function areFigures(figures: unknown): boolean {
  if (!isRecord(figures)) return false;
  const entries = Object.entries(figures);
  return entries.length <= MAX_FIGURES && entries.every(([name, value]) => isShortText(name) && Number.isFinite(value));
}

function isOutput(output: unknown): boolean {
  return (
    isRecord(output) &&
    Number.isSafeInteger(output.omitted) &&
    Array.isArray(output.lines) &&
    output.lines.every(isOutputLine)
  );
}

function isOutputLine(line: unknown): boolean {
  return isRecord(line) && typeof line.at === 'number' && isShortText(line.actor) && isShortText(line.line);
}

const VERDICTS: readonly unknown[] = ['violation', 'stuck', 'crash', 'unknown'];

/** The maximum length of a text, in characters. It exceeds any message that TypeKV writes. */
const MAX_TEXT = 1_000_000;
const MAX_SHORT_TEXT = 1_000;

const MAX_FRAMES = 100;

function isFailure(failure: unknown): boolean {
  if (!isRecord(failure)) return false;
  const { verdict, property, message, subject, cause, stack = [], unsafe = true, testPlace } = failure;
  return (
    VERDICTS.includes(verdict) &&
    isShortText(property) &&
    isText(message) &&
    (subject === undefined || isSubject(subject)) &&
    (cause === undefined || isCause(cause)) &&
    isShortText(failure.case ?? '') &&
    (testPlace === undefined || isTestPlace(testPlace)) &&
    unsafe === true &&
    Array.isArray(stack) &&
    stack.length <= MAX_FRAMES &&
    Array.from(stack).every(isFrame)
  );
}

function isTestPlace(place: unknown): boolean {
  return isRecord(place) && isShortText(place.file) && Number.isSafeInteger(place.line);
}

/** A cause and a frame are copied into the results, so they may have no other fields. */
function isCause(cause: unknown): boolean {
  if (!isRecord(cause)) return false;
  const { kind, name = '', folder = '', error = '', ...others } = cause;
  return isShortText(kind) && [name, folder, error].every(isText) && isEmpty(others);
}

function isFrame(frame: unknown): boolean {
  if (!isRecord(frame)) return false;
  const { name, method, file, line, column = 1, ...others } = frame;
  return [name, method, file].every(isText) && [line, column].every(Number.isSafeInteger) && isEmpty(others);
}

function isEmpty(record: object): boolean {
  return Object.keys(record).length === 0;
}

function isExplained(explained: unknown): boolean {
  if (explained === undefined) return true;
  if (!isFailure(explained) || !isRecord(explained)) return false;
  const { seed, eventsShrunk, variation, faults, part, description, anomaly, clue, printed } = explained;
  const { decidedFaults = [] } = explained;
  return (
    [seed, eventsShrunk].every(Number.isSafeInteger) &&
    isRecord(variation) &&
    isRecord(part) &&
    [faults, part.events].every(Array.isArray) &&
    Array.isArray(decidedFaults) &&
    Array.from(decidedFaults).every(isShortText) &&
    part.names instanceof Map &&
    isText(description) &&
    Array.isArray(printed) &&
    printed.length <= MAX_PRINTED_LINES &&
    Array.from(printed).every(isShortText) &&
    areCheckedCalls(explained.checked) &&
    isAnomaly(anomaly) &&
    (clue === undefined || isLineClue(clue, 'fact'))
  );
}

function isTrial({ outcome, cost, lines, failure, plan, shared }: Record<string, unknown>): boolean {
  if (shared !== undefined && !(isRecord(shared) && [shared.value, shared.place ?? ''].every(isShortText)))
    return false;
  if (failure !== undefined && !isFailure(failure)) return false;
  if (plan !== undefined && !(isRecord(plan) && Array.isArray(plan.faults) && isRecord(plan.operations))) return false;
  const isOutcome = ['pass', 'cut', ...VERDICTS].includes(outcome);
  return isOutcome && typeof cost === 'number' && cost > 0 && Array.isArray(lines) && lines.every(isShortText);
}

function isFoundCall(found: unknown): boolean {
  if (!isRecord(found) || !isRecord(found.call)) return false;
  const { file, offset, number } = found.call;
  return isText(file) && [offset, number].every(Number.isSafeInteger) && isClause(found.clause);
}

function isLineClue(clue: unknown, kind: string): boolean {
  if (!isRecord(clue)) return false;
  const { kind: own, claim, place, caller = place, isOfFunction = false, ...others } = clue;
  const isPlaced = [place, caller].every(isPlace) && typeof isOfFunction === 'boolean';
  return own === kind && isShortText(claim) && isPlaced && isEmpty(others);
}

function areCheckedCalls(checked: unknown): boolean {
  if (!isRecord(checked) || !Array.isArray(checked.clues) || !Array.isArray(checked.used)) return false;
  const { seen } = checked;
  if (seen !== undefined && !areSeenClauses(seen)) return false;
  const areClues = checked.clues.every((clue, i) => (i === 0 ? isClause(clue) : isLineClue(clue, 'fact')));
  return checked.clues.length <= 2 && areClues && checked.used.every(isShortText);
}

function areSeenClauses(seen: unknown): boolean {
  if (!isRecord(seen) || !Array.isArray(seen.broken) || !isRecord(seen.judgedCalls)) return false;
  return Array.from(seen.broken).every(isSeenClause) && Object.values(seen.judgedCalls).every(Number.isSafeInteger);
}

function isSeenClause(clause: unknown): boolean {
  if (!isRecord(clause) || typeof clause.isEcho !== 'boolean') return false;
  const { text, name, place, callsBefore } = clause;
  return [text, name].every(isShortText) && isPlace(place) && Number.isSafeInteger(callsBefore);
}

function isClause(clue: unknown): boolean {
  if (!isRecord(clue) || clue.kind !== 'clause') return false;
  const { kind: _, claim, given, hint, place, comparison, courseRule, alsoBroken = '', ...others } = clue;
  if (!isEmpty(others) || (courseRule !== undefined && !isCourseRule(courseRule))) return false;
  return [claim, given, hint, alsoBroken].every(isShortText) && isPlace(place) && isComparison(comparison);
}

function isComparison(comparison: unknown): boolean {
  const isValue = (value: unknown): boolean =>
    isRecord(value) && [value.label, value.before ?? '', value.expected, value.yours].every(isShortText);
  return Array.isArray(comparison) && comparison.length <= MAX_COMPARED && comparison.every(isValue);
}

const MAX_COMPARED = 100;

function isPlace(place: unknown): boolean {
  return isRecord(place) && [place.file, place.function].every(isShortText) && Number.isSafeInteger(place.line);
}

function isAnomaly(anomaly: unknown): boolean {
  if (anomaly === undefined) return true;
  if (!isRecord(anomaly)) return false;
  const { name, transactions, versions, dependencies, moments, explanation } = anomaly;
  return isShortText(name) && [transactions, versions, dependencies, moments, explanation].every(Array.isArray);
}

function isHash(value: unknown): boolean {
  return typeof value === 'string' && /^[0-9a-f]{16}$/.test(value);
}

function isShortText(value: unknown): boolean {
  return typeof value === 'string' && value.length <= MAX_SHORT_TEXT;
}

function isText(value: unknown): boolean {
  return typeof value === 'string' && value.length <= MAX_TEXT;
}
