/**
 * A doc comment of the reference states the contract first. The way to meet it follows after the tag `@hint`, up to the
 * end of the comment. Guided stubs have both; plain stubs have only the contract.
 */

/** Matches a doc comment that begins a line, with its indentation and its line break. */
const DOC_COMMENT = /^[ \t]*\/\*\*[^]*?\*\/\n?/gm;

/** Matches the tag, the empty lines before it, and the rest of the comment except its last line. */
const HINT = /(?:^[ \t]*\*[ \t]*\n)*^[ \t]*\* @hint\b[^]*\n(?=[ \t]*\*\/)/m;

/** Removes the hints from the doc comments of a source file. A comment that has only a hint is removed. */
export function withoutHints(source: string): string {
  return source.replace(DOC_COMMENT, (comment) => {
    const contract = comment.replace(HINT, '');
    return /^\s*\/\*\*\n\s*\*\/\s*$/.test(contract) ? '' : contract;
  });
}
