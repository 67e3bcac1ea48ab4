/** The regular expression of a pattern of `LIKE`: `%` stands for any text, `_` for one character. */
export function likePattern(pattern: string, escape: string): RegExp {
  const characters = [...pattern];
  let source = '';
  for (let i = 0; i < characters.length; i++) {
    const character = characters[i]!;
    if (character === escape && i + 1 < characters.length) source += literally(characters[++i]!);
    else if (character === '%') source += '[^]*';
    else source += character === '_' ? '[^]' : literally(character);
  }
  return new RegExp(`^${source}$`, 'u');
}

function literally(character: string): string {
  return character.replace(/[\\^$.*+?()[\]{}|/]/, '\\$&');
}

/** The literal prefix of a `LIKE` pattern. Every matching text begins with it. */
export function prefixOfPattern(pattern: string, escape: string): string {
  const end = [...pattern].findIndex((character) => character === '%' || character === '_' || character === escape);
  return end < 0 ? pattern : [...pattern].slice(0, end).join('');
}
