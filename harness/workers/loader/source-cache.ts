/** Keeps texts for the next process. */
export interface TextStore {
  read(name: string): string | undefined;
  write(name: string, text: string): void;
}

interface Entry {
  readonly text: string;
  readonly value: unknown;
}

let store: TextStore | undefined;
const values = new Map<string, unknown>();

/** Without a store, as in a browser, values are kept in this process only. */
export function keepValuesIn(newStore: TextStore): void {
  store = newStore;
}

/** Of each file and purpose, at most so many texts are in the store. */
const TEXTS_PER_FILE = 16;

/**
 * What `make` makes of a source, so that a worker compiles only what was edited. Solutions share most of their files,
 * for example all mutants of the zoo.
 *
 * @param purpose what is made: a word
 * @param file the path of the source. Sources with the same name in two folders replace each other in the store after a
 *   while.
 * @param make a function of `text` alone. Its value can be written as JSON.
 */
export function cached<Value>(purpose: string, file: string, text: string, make: () => Value): Value {
  const key = `${purpose}\n${text}`;
  if (!values.has(key)) {
    const [name = '', folder = ''] = file.split(/[\\/]/).reverse();
    const entry = `${encodeURIComponent(`${folder}/${name}`)}.${purpose}-${text.length % TEXTS_PER_FILE}`;
    values.set(key, read(entry, text) ?? write(entry, text, make()));
  }
  return values.get(key) as Value;
}

function read(name: string, text: string): unknown {
  const entry = store?.read(name);
  if (entry === undefined) return undefined;
  try {
    const known = JSON.parse(entry) as Entry;
    return known.text === text ? known.value : undefined;
  } catch {
    // The entry is damaged: it is written again.
    return undefined;
  }
}

function write<Value>(name: string, text: string, value: Value): Value {
  store?.write(name, JSON.stringify({ text, value } satisfies Entry));
  return value;
}
