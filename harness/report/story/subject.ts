import type { FailedRun } from './failed-run';
import { type Topic, topicFor } from './topics';

/** What a violation is about. */
export interface Subject extends Topic {
  /** The sentence of the message that says what is wrong. */
  readonly verdict: string;
  /** The sentences before `verdict`, which describe the situation. */
  readonly situation: readonly string[];
  /** The actors that the message names. */
  readonly actors: readonly string[];
  /** The keys and values that the message names, as `printBytes` prints them. */
  readonly literals: ReadonlySet<string>;
  /** The first of `literals` that the run uses as a key. */
  readonly key: string | undefined;
  /** The fields that the verdict names, and then those of the property's topic. */
  readonly fields: readonly string[];
  /** The prefix of the keys of all requests in the story, which it leaves out: `write/`, or empty for the default. */
  readonly family?: string | undefined;
}

/** A key or value, as `printBytes` prints it. */
export const LITERAL = /(?:"(?:[^"\\]|\\.)*"|0x[\da-f]*)(?:… \(\d+ bytes\))?/g;

/** The words by which messages refer to the fields of Raft's state. */
const FIELD_WORDS: readonly (readonly [string, RegExp])[] = [
  ['commit', /\bcommit index\b/],
  ['applied', /\bapplied \d/],
  ['stable', /\bstable\b/],
  ['vote', /\bvote \d/],
  ['leader', /\b[Ee]xpected leader \d/],
  ['members', /\bmembers\b/],
];

export function subjectIn({ property, message, events }: FailedRun): Subject {
  const topic = topicFor(property);
  const { situation, verdict } = splitMessage(message);
  const present = new Set(events.map(({ actor }) => actor));
  // Later lines list the whole state, and so name everything.
  const head = `${message.split('\n', 1)[0]!} ${verdict}`;
  const named = head.toLowerCase().match(/\b[a-z]+ \d+\b/g) ?? [];
  const literals = new Set([...literalsIn(differenceIn(message)), ...literalsIn(head)]);
  const touched = events.map(({ data }) => `${data['operations'] ?? ''} ${data['record'] ?? ''} ${data['what'] ?? ''}`);
  return {
    ...topic,
    verdict,
    situation,
    actors: [...new Set(named)].filter((actor) => present.has(actor)),
    literals,
    key: [...literals].find((literal) => touched.some((text) => namesKey(text, literal))),
    fields: [
      ...new Set([...FIELD_WORDS.filter(([, word]) => word.test(verdict)).map(([field]) => field), ...topic.fields]),
    ],
  };
}

export function literalsIn(text: string): readonly string[] {
  return text.match(LITERAL) ?? [];
}

/** Whether a description of requests or records has this key. A literal after `=` or `: ` is a value. */
export function namesKey(text: string, key: string): boolean {
  if (!text.includes(key)) return false;
  return [...text.matchAll(LITERAL)].some(({ 0: literal, index }) => literal === key && text[index - 1] !== '=');
}

/** Whether a field of a `state`, `status` or `change` event is `field`. */
export function isField(name: string, field: string): boolean {
  return field === 'progress' ? /^(progress|node|store) \d/.test(name) : name === field;
}

/** The first line of a comparison of two disks that says how they differ. Empty if the message has none. */
function differenceIn(message: string): string {
  return /^\s+((?:expected, and missing|found, and not expected): .*)$/m.exec(message)?.[1] ?? '';
}

/**
 * A message describes the situation, and then what was expected and found. The verdict of a message of another form is
 * its first sentence.
 */
function splitMessage(message: string): Pick<Subject, 'situation' | 'verdict'> {
  const difference = differenceIn(message);
  if (difference !== '') return { situation: [], verdict: `On the disk, ${difference}.` };
  const text = message.replace(/\n\s+at .*/g, '').replace(/\s*\n\s+/g, ' ');
  const sentences = text.split(/(?<=\.)\s+(?=[A-Z(])|\n/);
  const expected = Math.max(
    0,
    sentences.findIndex((sentence) => /\bexpected\b/i.test(sentence)),
  );
  const found = /^Found\b/.test(sentences[expected + 1] ?? '') ? 2 : 1;
  return { situation: sentences.slice(0, expected), verdict: sentences.slice(expected, expected + found).join(' ') };
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}
