/**
 * Gradescope exports a folder per submission, and one file that says whose it is. Ruby writes this file, so its keys
 * are symbols:
 *
 * ```yaml
 * submission_123456:
 *   :submitters:
 *   - :name: Ada Lovelace
 *     :sid: '0042'
 *     :email: ada@example.com
 *   :created_at: 2026-10-01 12:00:00.000000000 Z
 *   :history: …
 * ```
 */
import { createReadStream } from 'node:fs';
import { createInterface } from 'node:readline';

import { parseDocument } from 'yaml';

import { type Entry, itemOf, withoutEnding } from '../entries';
import type { FoundAttempt, PlatformFindings } from '../findings';
import type { Identity } from '../student';

const METADATA = 'submission_metadata.yml';

/** The lines of a submission's fields, by the names of the fields. */
type Fields = Map<string, string[]>;

export async function readGradescope(entries: readonly Entry[]): Promise<PlatformFindings> {
  const none = { attempts: [], account: [], rest: entries };
  const file = entries.find(({ name, kind }) => name === METADATA && kind === 'file');
  if (file === undefined) return none;
  const metadata = await readMetadata(file.path);
  const keyOf = ({ name }: Entry): string => (metadata.has(name) ? name : withoutEnding(name));
  const named = entries.filter((entry) => metadata.has(keyOf(entry)) || /^submission_\d+$/.test(keyOf(entry)));
  if (named.length === 0) return none;
  const attempts = [...new Set([...named.map(keyOf), ...metadata.keys()])].map((key) => {
    const own = named.filter((entry) => keyOf(entry) === key);
    return attemptOf(key, metadata.get(key), { entries: own, source: own[0]?.source ?? `${file.source}#${key}` });
  });
  return {
    attempts,
    account: [{ path: file.source, use: 'used', reason: 'It has the names of the students.' }],
    rest: entries.filter((entry) => entry !== file && !named.includes(entry)),
  };
}

/**
 * The file has the grader's output for every attempt, so it can have hundreds of megabytes. It is read line by line,
 * and only two fields of each submission are kept. In YAML's block style, the indentation tells where a field ends.
 */
async function readMetadata(path: string): Promise<ReadonlyMap<string, Fields>> {
  const metadata = new Map<string, Fields>();
  let fields: Fields | undefined;
  let kept: string[] | undefined;
  let indentation: number | undefined;
  for await (const line of createInterface({ input: createReadStream(path), crlfDelay: Infinity })) {
    const key = /^\uFEFF?["']?(\w[\w.-]*)["']?:(?:\s|$)/.exec(line)?.[1];
    if (key !== undefined) {
      metadata.set(key, (fields = new Map()));
      [kept, indentation] = [undefined, undefined];
      continue;
    }
    const [, spaces, field] = /^( +)["']?:?(\w+)["']?:(?:\s|$)/.exec(line) ?? [];
    if (field !== undefined && spaces!.length === (indentation ??= spaces!.length)) {
      kept = field === 'submitters' || field === 'created_at' ? [] : undefined;
      if (kept !== undefined) fields?.set(field, kept);
    }
    kept?.push(line);
  }
  return metadata;
}

function attemptOf(
  key: string,
  fields: Fields | undefined,
  { entries, source }: { readonly entries: readonly Entry[]; readonly source: string },
): FoundAttempt {
  const members = submittersOf(fields?.get('submitters') ?? []);
  const items = entries.map((entry) => itemOf(entry, entry.name));
  const damage =
    items.length === 0 ? `${METADATA} lists ${key}, but the download does not have it. Export it again.` : undefined;
  const attempt = { items, source, time: timeOf(fields?.get('created_at') ?? []), damage };
  const found = { platform: 'gradescope' as const, attempt };
  if (members.length === 0) {
    const ambiguity = `${METADATA} does not say whose ${key} is. Export the submissions from Gradescope again.`;
    return { ...found, owner: `path ${source}`, name: key, ambiguity };
  }
  // Gradescope knows a student by the e-mail address. The student id is optional, and two students can have the same.
  const owners = members.map(({ email, id, name }) => email?.toLowerCase() ?? `${id ?? source} ${name}`);
  const owner = `gradescope ${owners.sort().join(' ')}`;
  if (members.length === 1) return { ...found, ...members[0]!, owner, label: members[0]!.id };
  return { ...found, owner, name: members.map(({ name }) => name).join(', '), members };
}

/** Ruby writes a string whose encoding it does not know in Base64. */
const BINARY = { tag: '!binary', resolve: (text: string): string => Buffer.from(text, 'base64').toString() };

function submittersOf(lines: readonly string[]): readonly Identity[] {
  // In this schema, every value is a string or null. So an id keeps its leading zeros.
  const document = parseDocument(lines.join('\n'), { schema: 'failsafe', customTags: [BINARY, 'null'] });
  if (document.errors.length > 0) return [];
  let submitters: unknown;
  try {
    [submitters] = Object.values((document.toJS() ?? {}) as object) as unknown[];
  } catch {
    // An alias refers to a line that was not kept.
    return [];
  }
  return (Array.isArray(submitters) ? (submitters as (Record<string, unknown> | null)[]) : []).flatMap((submitter) => {
    const [name, id, email] = ['name', 'sid', 'email'].map((field) => {
      const value = submitter?.[`:${field}`] ?? submitter?.[field];
      return typeof value === 'string' && value.trim() !== '' ? value.trim() : undefined;
    });
    const shown = name ?? email ?? id;
    return shown === undefined ? [] : [{ name: shown, id, email }];
  });
}

/** Converts Ruby's `2026-10-01 12:00:00.861687000 -07:00` to ISO 8601. In YAML, a time without an offset is in UTC. */
function timeOf(lines: readonly string[]): string | undefined {
  const [, day, clock, hours, minutes = '00'] =
    /(\d{4}-\d\d-\d\d)[ T](\d\d:\d\d:\d\d)(?:\.\d+)? *(?:([+-]\d\d):?(\d\d)?)?/.exec(lines.join('\n')) ?? [];
  return day === undefined ? undefined : `${day}T${clock}${hours === undefined ? 'Z' : `${hours}:${minutes}`}`;
}
