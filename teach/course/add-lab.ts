/**
 * Adds a lab to a course file. The new text is inserted at the positions that the parser reports, because printing the
 * parsed document again would change the layout of its author.
 */
import { basename } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

import { type ParsedNode, type YAMLMap, type YAMLSeq, isMap, isScalar, isSeq, parseDocument } from 'yaml';

import { UsageError } from '#grader/usage-error';

import { parseCourse } from './read-course';

type Collection = YAMLMap.Parsed | YAMLSeq.Parsed;

/** An item of a list or a map, in the two styles of YAML. */
interface Item {
  readonly flow: string;
  readonly block: readonly string[];
}

interface CourseValues {
  readonly labs?: unknown;
  readonly assignments?: Readonly<Record<string, { readonly parts?: unknown } | undefined>>;
}

export interface Addition {
  readonly text: string;
  /** The keys that have a new entry. A lab that is listed, and an assignment whose name is taken, are not added. */
  readonly keys: readonly ('labs' | 'assignments')[];
}

/** @throws UsageError if the result is not a valid course file, or differs in more than the new entries */
export function addLab(original: string, file: string, name: string): Addition {
  const before = valuesOf(original);
  const labs = [before?.labs ?? []].flat();
  const assignments = Object.entries(before?.assignments ?? {});
  const folders = labs.map((lab) => (lab as { folder?: unknown } | null)?.folder ?? lab);
  const isListed = folders.some((folder) => typeof folder === 'string' && basename(folder) === name);
  const isAssigned = assignments.some(([key, value]) => key === name || namesIn(value?.parts).includes(name));
  const withLab = isListed ? original : addBelow(original, 'labs', { flow: name, block: [`- ${name}`] });
  const assignment = { flow: `${name}: { parts: [${name}] }`, block: [`${name}:`, `  parts: [${name}]`] };
  const text = isAssigned ? withLab : addBelow(withLab, 'assignments', assignment);
  const expected = {
    ...before,
    ...(!isListed && { labs: [...labs, name] }),
    ...(!isAssigned && { assignments: { ...before?.assignments, [name]: { parts: [name] } } }),
  };
  try {
    parseCourse(text, file);
    if (!isDeepStrictEqual(valuesOf(text), expected)) throw new UsageError(`${file}: its layout is too unusual.`);
  } catch (error) {
    // A mistake of the file itself is reported with the line that it has there.
    parseCourse(original, file);
    throw error;
  }
  return { text, keys: [...(isListed ? [] : ['labs' as const]), ...(isAssigned ? [] : ['assignments' as const])] };
}

/** `undefined` for invalid YAML. */
function valuesOf(text: string): CourseValues | undefined {
  const document = parseDocument(text, { schema: 'failsafe', logLevel: 'error' });
  try {
    return document.errors.length > 0 ? undefined : (document.toJS() as CourseValues);
  } catch {
    // An alias has no anchor.
    return undefined;
  }
}

function namesIn(parts: unknown): readonly unknown[] {
  return typeof parts === 'object' && parts !== null && !Array.isArray(parts) ? Object.keys(parts) : [parts].flat();
}

/** Adds an item to the value of a key at the top level. The text stays as it is if that is impossible. */
function addBelow(text: string, key: 'labs' | 'assignments', item: Item): string {
  const root = parseDocument(text, { schema: 'failsafe' }).contents;
  if (!isMap(root)) return text;
  const value = root.items.find((pair) => isScalar(pair.key) && pair.key.value === key)?.value;
  if (value === undefined || value === null) {
    const flow = key === 'labs' ? `${key}: [${item.flow}]` : `${key}: { ${item.flow} }`;
    return append(text, root, { flow, block: [`${key}:`, ...item.block.map((line) => `  ${line}`)] });
  }
  if (key === 'labs' ? isSeq(value) : isMap(value)) return append(text, value as Collection, item);
  // A single value is a list of one.
  const [begin, end] = value.range;
  return `${text.slice(0, begin)}[${text.slice(begin, end)}, ${item.flow}]${text.slice(end)}`;
}

function append(text: string, collection: Collection, { flow, block }: Item): string {
  const insert = (at: number, added: string): string => text.slice(0, at) + added + text.slice(at);
  const [begin] = collection.range;
  const last = lastValue(collection);
  if (collection.flow === true)
    return last === undefined ? insert(begin + 1, flow) : insert(last.range[1], `, ${flow}`);
  const indentation = ' '.repeat(begin - (text.lastIndexOf('\n', begin) + 1));
  const lineEnd = text.indexOf('\n', endOf(collection) - 1);
  return insert(lineEnd < 0 ? text.length : lineEnd, block.map((line) => `\n${indentation}${line}`).join(''));
}

function lastValue(collection: Collection): ParsedNode | undefined {
  if (isSeq(collection)) return collection.items.at(-1);
  const pair = collection.items.at(-1);
  return pair?.value ?? pair?.key;
}

/** The end of the last value in a node. The range of a block can also include the comments that follow it. */
function endOf(node: ParsedNode): number {
  const isBlock = (isMap(node) || isSeq(node)) && node.flow !== true;
  return isBlock ? endOf(lastValue(node)!) : node.range[1];
}
