/** A noun with its indefinite article: `a vote`, `an append`. It goes by the first letter, not by the sound. */
export function withArticle(noun: string, article: 'a' | 'A' = 'a'): string {
  return `${article}${/^[aeiou]/i.test(noun) ? 'n' : ''} ${noun}`;
}
