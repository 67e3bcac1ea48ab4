/**
 * A doc comment of a stub is the assignment, so the newer one replaces it as a whole. Lines that the student wrote into
 * it are kept as line comments above it.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The text before a declaration, split at its doc comment. `doc` includes the indentation. */
export interface SplitComment {
  readonly before: string;
  readonly doc: string;
  readonly after: string;
}

const DOC = /^[ \t]*\/\*\*[^]*?\*\//gm;

/**
 * Splits at the last doc comment. If the student has added others, it splits at the one that is most like `original`.
 * @returns `undefined` if there is no doc comment
 */
export function splitAtDoc(text: string, original = ''): SplitComment | undefined {
  const shared = (doc: string): number =>
    linesOf(doc).filter((line) => isIn(original, line) || isReleased(line)).length;
  const match = [...text.matchAll(DOC)].sort((left, right) => shared(left[0]) - shared(right[0])).at(-1);
  return (
    match && { before: text.slice(0, match.index), doc: match[0], after: text.slice(match.index + match[0].length) }
  );
}

/** Merges three versions of a doc comment. There is never a conflict. */
export function mergeDoc(base: string, own: string, given: string): string {
  if (own === given || (base === given && !isOlder(linesOf(own), linesOf(base)))) return own;
  const notes = linesOf(own).filter((line) => !isIn(base, line) && !isIn(given, line) && !isReleased(line));
  const indentation = /^[ \t]*/.exec(own)![0];
  const above = notes.length === 0 ? [] : ['Your notes from the earlier comment:', ...notes];
  const doc = given.split('\n').map((line) => line.trimStart().replace(/^\*/, ' *'));
  return [...above.map((line) => `// ${line}`), ...doc].map((line) => indentation + line).join('\n');
}

/**
 * Merges a doc comment that is no longer above its declaration, because the student has put other code between the two.
 * We recognize it by its words. If the text has the newer comment already, or lacks the older one, nothing changes.
 */
export function mergeMovedDoc(text: string, base: string, given: string): string {
  const docs = [...text.matchAll(DOC)];
  const hasAllOf = (doc: string, other: string): boolean => linesOf(other).every((line) => isIn(doc, line));
  if (docs.some(([doc]) => hasAllOf(doc, given) && hasAllOf(given, doc))) return text;
  const moved = docs.find(([doc]) => hasAllOf(doc, base));
  if (moved === undefined) return text;
  return text.slice(0, moved.index) + mergeDoc(base, moved[0], given) + text.slice(moved.index + moved[0].length);
}

/**
 * Whether a comment is from a release before that of `base`: it has a released line that `base` lacks, or it ends where
 * `base` continues. The second also holds if the student has cut off the end, which then comes back.
 */
function isOlder(own: readonly string[], base: readonly string[]): boolean {
  if (own.some((line) => !base.includes(line) && isReleased(line))) return true;
  const shared = own.filter((line) => base.includes(line));
  const isShorter = shared.length > 0 && shared.length < base.length;
  return isShorter && shared.every((line, i) => line === base[i] && isReleased(line));
}

/** The lines of a doc comment that have text, without the comment's syntax. */
function linesOf(doc: string): readonly string[] {
  const lines = doc.replace(/^\s*\/\*\*|\*\/$/g, '').split('\n');
  return lines.map((line) => line.replace(/^\s*\*?/, '').trim()).filter((line) => line !== '');
}

/** Whether a comment has the words of a line, wherever its own lines break. */
function isIn(doc: string, line: string): boolean {
  return ` ${linesOf(doc).join(' ')} `.includes(` ${line} `);
}

export const RELEASED_COMMENTS_FILE = join(__dirname, 'released-comments.txt');

let released: ReadonlySet<string> | undefined;

/**
 * Whether a line is from the stubs of a release. Work that `init --from` has copied may be older than the project's
 * base, and its comments are not the student's notes. `released-comments.txt` has the first 8 digits of the SHA-256 of
 * each such line, and `npm run record:release` extends it.
 */
function isReleased(line: string): boolean {
  released ??= new Set(readFileSync(RELEASED_COMMENTS_FILE, 'utf8').split(/\s+/));
  return released.has(hashLine(line));
}

/** The entries of `released-comments.txt` for the doc comments of a source file. */
export function commentHashes(source: string): string[] {
  return (source.match(DOC) ?? []).flatMap(linesOf).map(hashLine);
}

function hashLine(line: string): string {
  return createHash('sha256').update(line).digest('hex').slice(0, 8);
}
