/**
 * Blackboard puts all attempts of all students into one folder. Each attempt has a **receipt**, a text file with the
 * student's real name, the typed text, the comments, and the original names of the files.
 *
 * ```text
 * Lab 1_alovelace_attempt_2026-10-01-12-00-00.txt       title, username, time: the receipt
 * Lab 1_alovelace_attempt_2026-10-01-12-00-00_kv.zip    a file of this attempt
 * ```
 *
 * Blackboard translates the word `attempt` and the labels in the receipt, so the receipt is read by its shape.
 */
import { readTextOrEmpty, withTexts } from '../addresses';
import { type Entry, itemOf } from '../entries';
import { type Findings, type PlatformFindings, groupsOf, joinFindings, restOf } from '../findings';

interface BlackboardName {
  readonly entry: Entry;
  /** The title and the username. Both can contain `_`, which also separates them. */
  readonly head: string;
  readonly word: string;
  /** In the time zone of the server, which the name does not give. */
  readonly time: string;
  /** `undefined` for the receipt. */
  readonly file: string | undefined;
}

interface Receipt {
  readonly entry: Entry;
  readonly name: string | undefined;
  readonly username: string | undefined;
  readonly title: string | undefined;
  /** The names that the student gave to the files, by their names in the download. */
  readonly originals: ReadonlyMap<string, string>;
}

const NAME =
  /^(?<head>.+?_.+?)_(?<word>[^_]+)_(?<day>\d{4}-\d\d-\d\d)-(?<clock>\d\d-\d\d-\d\d)(?:\.txt|_(?<file>.+))$/s;

const RECEIPT = { use: 'used', reason: 'It is the receipt of an attempt.' } as const;

export function readBlackboard(entries: readonly Entry[]): PlatformFindings {
  const candidates = groupsOf(entries.flatMap(nameOf), ({ head, time }) => `${head} ${time}`).map((names) => {
    const receipt = names.find(({ file }) => file === undefined);
    return { names, receipt: receipt === undefined ? undefined : readReceipt(receipt) };
  });
  // Without a receipt that fits its name, another word is probably a student's own: `kv_ada_backup_2026-…_old.zip`.
  const words = new Set(candidates.map(({ names, receipt }) => (receipt?.username ? names[0].word : 'attempt')));
  const attempts = candidates.filter(({ names: [{ word }] }) => word === 'attempt' || words.has(word));
  const titles = titlesOf(attempts);
  const found = attempts.map(({ names, receipt }) =>
    attemptOf(names, receipt, receipt?.username ?? usernameOf(names[0].head, titles)),
  );
  const named = attempts.flatMap(({ names }) => names);
  return { ...joinFindings(found), rest: restOf(entries, named) };
}

function nameOf(entry: Entry): readonly BlackboardName[] {
  const { head, word = '', day, clock = '', file } = NAME.exec(entry.name)?.groups ?? {};
  return head === undefined ? [] : [{ entry, head, word, time: `${day}T${clock.replaceAll('-', ':')}`, file }];
}

/** A receipt begins with `Name: Ada Lovelace (alovelace)` and `Assignment: Lab 1`. Each file has two indented lines. */
function readReceipt({ entry, head }: BlackboardName): Receipt {
  const lines = readTextOrEmpty(entry).normalize('NFC').split('\n');
  const values = lines.map((line) => /^[^:：]+[:：](.+)/.exec(line)?.[1]?.trim() || undefined);
  const [, name = values[0], username] = /^(|.*?\S)\s*\(([^()]+)\)$/.exec(values[0] ?? '') ?? [];
  const isUsername = username !== undefined && head.toLowerCase().endsWith(`_${username.toLowerCase()}`);
  const originals = new Map<string, string>();
  for (const [i, value] of values.entries()) {
    const original = values[i - 1]?.split(/[/\\]/).at(-1);
    if (value?.startsWith(head) && original && /^\s/.test(lines[i - 1]!)) originals.set(value, original);
  }
  const title = isUsername ? head.slice(0, -username.length - 1) : values[1];
  return { entry, name: isUsername ? name : values[0], username: isUsername ? username : undefined, title, originals };
}

/** The titles that the receipts give, the longest first, and then the words with which all names begin. */
function titlesOf(attempts: readonly { names: readonly BlackboardName[]; receipt?: Receipt }[]): readonly string[] {
  const titles = [...new Set(attempts.flatMap(({ receipt }) => receipt?.title ?? []))];
  const [first = [], ...others] = [...new Set(attempts.map(({ names }) => names[0]!.head))].map((h) => h.split('_'));
  const isCommon = (word: string, i: number): boolean =>
    i < first.length - 1 && others.every((other) => other[i] === word && i < other.length - 1);
  // Usernames can have a common beginning, too. A title with spaces rarely has `_` as well, so it ends there.
  const length = first[0]?.includes(' ') ? 1 : first.findIndex((word, i) => !isCommon(word, i));
  return [...titles.sort((left, right) => right.length - left.length), first.slice(0, length).join('_')];
}

function usernameOf(head: string, titles: readonly string[]): string {
  const title = titles.find((each) => head.startsWith(`${each}_`));
  return head.slice((title?.length ?? head.indexOf('_')) + 1);
}

function attemptOf(names: readonly BlackboardName[], receipt: Receipt | undefined, id: string): Findings {
  const files = names.flatMap(({ entry, file }) =>
    file === undefined ? [] : [itemOf(entry, receipt?.originals.get(entry.name) ?? file)],
  );
  const { items, account } = withTexts(files, receipt === undefined ? [] : [receipt.entry], RECEIPT);
  const damage =
    (receipt?.originals.size ?? 0) > files.length
      ? `The download lacks files that ${receipt!.entry.source} lists. Download the submissions again.`
      : undefined;
  const attempt = { items, source: items[0]!.source, time: names[0]!.time, damage };
  const [owner, label] = [`blackboard ${id.toLowerCase()}`, names[0]!.head];
  return { attempts: [{ owner, platform: 'blackboard', name: receipt?.name || id, id, attempt, label }], account };
}
