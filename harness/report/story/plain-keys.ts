/** The trace writes `put write/"x"="1"`. A story that needs no column families writes `put x = "1"`. */
import { type Episode, inputText } from './episodes';
import { LITERAL, type Subject } from './subject';

/** The beginning of a request for one key: its verb, its column family, its key, and the `=` before a value. */
const REQUEST = new RegExp(String.raw`^(put|get|delete) (\w*/|)(${LITERAL.source})(=?)`);

/** The value of `Subject.family` for a story of these episodes. */
export function onlyFamily(episodes: readonly Episode[]): string | undefined {
  const requests = episodes.filter(({ cause }) => cause === 'request');
  const [family, ...others] = new Set(requests.map((each) => REQUEST.exec(inputText(each))?.[2]));
  return others.length === 0 ? family : undefined;
}

/** A key that is a word needs no quotes. */
export function plainKey(literal: string): string {
  return /^"[a-z]\w*"$/i.test(literal) ? literal.slice(1, -1) : literal;
}

/** Any text but a request of the story's column family stays as it is. */
export function plainRequest(text: string, { family }: Subject): string {
  return text.replace(REQUEST, (all, verb, own, key, equals) =>
    own === family ? `${verb} ${plainKey(key)}${equals && ' = '}` : all,
  );
}

/** What a request puts into the story's column family: `x = "1"`. */
export function plainPut(text: string, subject: Subject): string | undefined {
  const plain = plainRequest(text, subject);
  return plain !== text && plain.startsWith('put ') ? plain.slice('put '.length) : undefined;
}
