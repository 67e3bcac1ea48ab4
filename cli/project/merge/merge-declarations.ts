import { mergeDoc, mergeMovedDoc, splitAtDoc } from './merge-doc-comment';
import { mergeImports } from './merge-imports';
import { mergeLines } from './merge-lines';
import type { Conflict, Merge } from './merge-result';
import { IMPORTS, type Piece, identifiersIn, piecesOf } from './pieces';

interface Texts {
  readonly base: string;
  readonly own: string;
  readonly given: string;
}

type Pieces = ReadonlyMap<string, Piece>;

/**
 * Merges code declaration by declaration. Comments and code are merged separately.
 *
 * @returns `undefined` if one of the texts, or the result, is not valid TypeScript
 */
export function mergeDeclarations({ base, own, given }: Texts): Merge | undefined {
  const [before, after, newer] = [base, own, given].map(piecesOf);
  if (before === undefined || after === undefined || newer === undefined) return undefined;
  const merging = new Merging(byName(before), byName(after), byName(newer));
  const text = merging.merge();
  return piecesOf(text) === undefined ? undefined : { text, conflicts: merging.conflicts };
}

function byName(pieces: readonly Piece[]): Pieces {
  return new Map(pieces.map((piece) => [piece.name, piece]));
}

class Merging {
  readonly conflicts: Conflict[] = [];

  constructor(
    private readonly base: Pieces,
    private readonly own: Pieces,
    private readonly given: Pieces,
  ) {}

  merge(): string {
    const merged = [...this.own.values()].flatMap((piece) => this.mergePiece(piece));
    this.addNew(merged);
    const at = merged.findIndex(({ name }) => name === IMPORTS);
    if (at >= 0)
      merged[at] = { ...merged[at]!, code: this.mergeImports(joinPieces(merged.filter((_, i) => i !== at))) };
    return this.mergeMovedDocs(joinPieces(merged));
  }

  private mergeMovedDocs(merged: string): string {
    const docOf = (piece: Piece | undefined): string | undefined => splitAtDoc(piece?.comment ?? '')?.doc;
    // Two declarations may have had the same comment. The one that stays with its declaration has not moved.
    const staying = new Set([...this.given.values()].map(docOf));
    let text = merged;
    for (const piece of this.base.values()) {
      const [older, newer] = [docOf(piece), docOf(this.given.get(piece.name))];
      if (older !== undefined && newer !== undefined && !staying.has(older)) text = mergeMovedDoc(text, older, newer);
    }
    return text;
  }

  private mergePiece(own: Piece): readonly Piece[] {
    const [base, given] = [this.base.get(own.name), this.given.get(own.name)];
    if (given === undefined) return base === undefined || base.code !== own.code || this.isUsed(own.name) ? [own] : [];
    if (base === undefined) {
      if (own.code !== given.code) this.conflicts.push({ name: own.name, before: '', now: given.code });
      return [own];
    }
    const comment = this.mergeComment(own, base, given);
    return [{ ...own, comment, code: own.name === IMPORTS ? own.code : this.mergeCode(own, base, given) }];
  }

  /** Merges the comment of a declaration. A comment that the student has deleted stays deleted. */
  private mergeComment(own: Piece, base: Piece, given: Piece): string {
    if (own.comment.trim() === '' && base.comment.trim() !== '') return own.comment;
    const name = own.name === IMPORTS ? 'the comment at the beginning' : `the comment above ${own.name}`;
    const [older, newer] = [splitAtDoc(base.comment), splitAtDoc(given.comment)];
    const mine = splitAtDoc(own.comment, older?.doc);
    if (older === undefined || mine === undefined || newer === undefined) {
      const isDeleted = older !== undefined && mine === undefined;
      return isDeleted
        ? own.comment
        : this.mergeText(name, { base: base.comment, own: own.comment, given: given.comment });
    }
    const around = (side: 'before' | 'after'): string =>
      this.mergeText(name, { base: older[side], own: mine[side], given: newer[side] });
    return around('before') + mergeDoc(older.doc, mine.doc, newer.doc) + around('after');
  }

  private mergeCode(own: Piece, base: Piece, given: Piece): string {
    const texts = { base: base.code, own: own.code, given: given.code };
    if (own.code === base.code) return given.code;
    // A change of the layout is not worth a conflict with the student's edits or formatter.
    if (squeezed(base.code) === squeezed(given.code)) return own.code;
    if (own.signature === undefined) return this.mergeText(own.name, texts);
    // The student has implemented the function, so ignore changes that affect only the stub's body or the formatting.
    const isSame =
      isStub(base) &&
      isStub(given) &&
      [base, own].some(({ signature }) => squeezed(signature) === squeezed(given.signature));
    if (!isSame && given.code !== own.code) this.conflicts.push({ name: own.name, before: base.code, now: given.code });
    return own.code;
  }

  private mergeText(name: string, { base, own, given }: Texts): string {
    if (own === base) return given;
    if (own === given || base === given) return own;
    const { text, conflicts } = mergeLines(base, own, given);
    if (conflicts.length === 0) return text;
    // Report the whole text as the conflict: a fragment of a changed sentence would be meaningless.
    this.conflicts.push({ name, before: base, now: given });
    return own;
  }

  /** Inserts the declarations that the newer TypeKV has added, each after its predecessor in the new file. */
  private addNew(merged: Piece[]): void {
    const given = [...this.given.values()];
    given.forEach((piece, i) => {
      if (this.base.has(piece.name) || this.own.has(piece.name)) return;
      const owner = piece.name.includes('.') ? piece.name.split('.')[0]! : undefined;
      // Do not add a new member to a class that the student has deleted.
      if (owner !== undefined && merged.every(({ name }) => name !== owner)) return;
      const previous = given.slice(0, i).findLast(({ name }) => merged.some((each) => each.name === name));
      merged.splice(merged.findIndex(({ name }) => name === previous?.name) + 1, 0, piece);
    });
  }

  private mergeImports(code: string): string {
    const [base = '', own = '', given = ''] = [this.base, this.own, this.given].map(
      (pieces) => pieces.get(IMPORTS)?.code,
    );
    return base === given ? own : mergeImports({ base, own, given }, code);
  }

  /** Whether code that the student has changed uses a declaration. */
  private isUsed(name: string): boolean {
    const changed = [...this.own.values()].filter(
      (piece) => piece.code !== this.base.get(piece.name)?.code && piece.name !== IMPORTS,
    );
    return identifiersIn(joinPieces(changed)).has(name.split('.').at(-1)!);
  }
}

function joinPieces(pieces: readonly Piece[]): string {
  return pieces.map(({ comment, code }) => `${comment}${code}`).join('');
}

function isStub({ code }: Piece): boolean {
  return code.includes('new NotImplemented(');
}

/** Code without the characters that formatters add when they break a line. */
function squeezed(code = ''): string {
  return code.replace(/\s+/g, '').replace(/[,;](?=[)\]}>])|(?<=[:=(<])\|/g, '');
}
