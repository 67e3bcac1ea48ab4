/**
 * For tests that nothing reads a description. `reworded` changes **every** text of an event, except those in the fields
 * that are listed here as facts. So a new description is covered without any change to this file.
 */
import type { FailedRun } from '#harness/report/story/from-trace/subject';
import type { TraceEvent } from '#harness/trace/trace';

/** The fields whose texts are names, kinds, places or data of clients, at any depth of an event's data. */
const FACTS: ReadonlySet<string> = new Set([
  ...['to', 'from', 'type', 'why', 'outcome', 'role', 'property', 'kind', 'name', 'call', 'before', 'after', 'sectors'],
  ...['cf', 'key', 'line', 'by', 'callerLine', 'callerBy', 'sentLine', 'sentBy'],
  ...['keys', 'value', 'values', 'names', 'json', 'group', 'prefix', 'verb', 'family', 'transaction', 'at', 'change'],
  ...['is', 'deed', 'method', 'actorKind', 'answer', 'error'],
]);

/** The distance from a character of ASCII to its full-width form. */
const TO_FULL_WIDTH = 0xfee0;

/** A text that no pattern finds. It keeps its length, and the places at which it can be cut. */
export function rewordedText(text: string): string {
  return Array.from(text, (character) =>
    character > ' ' && character <= '~' && !';`'.includes(character)
      ? String.fromCodePoint(character.codePointAt(0)! + TO_FULL_WIDTH)
      : character,
  ).join('');
}

/** A solution chooses the fields of its `description`, so they are its data and not our wording. */
export function reworded<Event extends TraceEvent>(event: Event): Event {
  if (event.kind === 'description') return event;
  const isState = event.kind === 'state';
  const convert = (text: string, field: string, depth: number): string => {
    // A read describes its record in the field `record`, and its facts have a kind with the same name.
    const isFact = isState ? field === 'role' : FACTS.has(field) || (field === 'record' && depth > 1);
    return isFact ? text : rewordedText(text);
  };
  return { ...event, data: withTexts(event.data, convert) };
}

/** Rewords the events, the faults and the message of a run. */
export function rewordedRun(run: FailedRun): FailedRun {
  const faults = run.faults.map((fault) => ({ ...fault, label: rewordedText(fault.label) }));
  return { ...run, events: run.events.map(reworded), faults, message: rewordedText(run.message) };
}

/** Undoes the rewording of all texts in a value. It also ignores capitals, because a sentence gets one at its start. */
export function restored<Value>(value: Value): Value {
  return withTexts(value, (text) => text.normalize('NFKC').toLowerCase());
}

function withTexts<Value>(whole: Value, convert: (text: string, field: string, depth: number) => string): Value {
  const visit = (value: unknown, field: string, depth: number): unknown => {
    if (typeof value === 'string') return convert(value, field, depth);
    if (Array.isArray(value)) return value.map((item) => visit(item, field, depth));
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, visit(part, name, depth + 1)]));
  };
  return visit(whole, '', 0) as Value;
}
