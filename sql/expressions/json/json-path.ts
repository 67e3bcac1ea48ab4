/** JSON paths, such as `$.items[0].name`. */
import { spend } from '#sql/limits/work';
import { type Json, parseJson, unquoted } from '#sql/values/json-text';

/** One step of a path. It returns the values that it selects in a value. */
type Step = (json: Json) => readonly Json[];

/** A step without a wildcard: the name of a member, or the position of an element in an array of some length. */
export type Leg = string | ((length: number) => number);

export interface Path {
  readonly select: Step;
  readonly hasWildcard: boolean;
  /** The steps, if the path has no wildcard. */
  readonly legs: readonly Leg[];
}

const STEP = /\s*(?:(\*\*)|\.\s*(\*|"(?:[^"\\]|\\.)*"|[^\s.[*"]+)|\[([^\]]*)\])/y;
const INDEX = /^(?:(\d+)|last(?:\s*-\s*(\d+))?|-(\d+))$/;
const PATH_LENGTH_MAX = 1_000;
/** The steps for comparing a key, or for visiting a value. */
const KEY_STEPS = 4;

/**
 * @param followsMySql MySQL has no negative positions, and its `**` finds the outer values first
 * @returns `undefined` if the text is no path
 */
export function parsePath(text: string, followsMySql = false): Path | undefined {
  const path = text.trim();
  if (path[0] !== '$' || path.length > PATH_LENGTH_MAX || path.endsWith('**')) return undefined;
  const steps: Step[] = [];
  const legs: Leg[] = [];
  let [hasWildcard, hasDescendants] = [false, false];
  for (let at = 1; at < path.length;) {
    STEP.lastIndex = at;
    const [all, anyDepth, key, inBrackets] = STEP.exec(path) ?? [];
    const index = inBrackets?.trim();
    if (all === undefined || (anyDepth !== undefined && hasDescendants)) return undefined;
    if (followsMySql && index?.split(/\bto\b/).some((bound) => bound.trim()[0] === '-') === true) return undefined;
    const below: Step = (json) => descendants(json, followsMySql);
    const step = anyDepth !== undefined ? below : key !== undefined ? member(key) : elements(index!);
    if (step === undefined) return undefined;
    steps.push(step);
    hasDescendants ||= anyDepth !== undefined;
    hasWildcard ||= hasDescendants || key === '*' || /\*|to/.test(index ?? '');
    if (!hasWildcard)
      legs.push(key === undefined ? (length) => positionOf(INDEX.exec(index!)!, length) : unquoted(key));
    at += all.length;
  }
  return {
    select: (json) => steps.reduce<readonly Json[]>((found, step) => found.flatMap(charged(step)), [json]),
    hasWildcard,
    legs,
  };
}

/** A wildcard can select a large part of the document, and each further step visits all of it. */
function charged(step: Step): Step {
  return (json) => {
    const found = step(json);
    spend(KEY_STEPS * (1 + found.length));
    return found;
  };
}

/** The arrays and objects inside a value, and the value itself. */
function descendants(json: Json, isOuterFirst: boolean, found: Json[] = []): readonly Json[] {
  if (typeof json === 'string') return found;
  spend(KEY_STEPS * json.items.length);
  if (isOuterFirst) found.push(json);
  for (const item of json.items) descendants(item, isOuterFirst, found);
  if (!isOuterFirst) found.push(json);
  return found;
}

/** The position of the member with this name, or -1. */
export function indexOfKey(keys: readonly string[], name: string): number {
  const index = keys.findIndex((key) => unquoted(key) === name);
  spend(KEY_STEPS * (index < 0 ? keys.length : index));
  return index;
}

function member(key: string): Step | undefined {
  if (key[0] === '"' && parseJson(key) === undefined) return undefined;
  const name = unquoted(key);
  return (json) => {
    if (typeof json === 'string' || json.keys === undefined) return [];
    if (key === '*') return json.items;
    const position = indexOfKey(json.keys, name);
    return position < 0 ? [] : [json.items[position]!];
  };
}

function positionOf([, fromStart, beforeLast = '0', fromEnd = '1']: RegExpExecArray, length: number): number {
  return fromStart === undefined ? length - Number(fromEnd) - Number(beforeLast) : Number(fromStart);
}

/** `[*]`, `[2]`, `[last - 1]` or `[1 to 3]`. For an index, a value that is no array counts as an array of one value. */
function elements(index: string): Step | undefined {
  const isArray = (json: Json): json is Exclude<Json, string> => typeof json !== 'string' && json.keys === undefined;
  if (index === '*') return (json) => (isArray(json) ? json.items : []);
  const bounds = index.split(/(?<!\s)\s+to\s+/).map((bound) => INDEX.exec(bound));
  if (bounds.length > 2 || bounds.includes(null)) return undefined;
  return (json) => {
    const items = isArray(json) ? json.items : [json];
    const [from, to = from] = bounds.map((bound) => positionOf(bound!, items.length));
    return to! < 0 ? [] : items.slice(Math.max(0, from!), to! + 1);
  };
}
