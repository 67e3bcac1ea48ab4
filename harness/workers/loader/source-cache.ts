/** Persistent storage for cached texts, which later processes can read. */
export interface TextStore {
  read(name: string): string | undefined;
  write(name: string, text: string): void;
}

interface Entry {
  readonly text: string;
  readonly value: unknown;
}

let store: TextStore | undefined;
const entries = new Map<string, Entry>();

/** Sets the persistent store of the cache. Without one, as in a browser, values are cached only in memory. */
export function keepValuesIn(newStore: TextStore): void {
  store = newStore;
}

/**
 * The maximum number of versions of one source file whose results are kept, in memory and in the persistent store, for
 * each `purpose` of `cached`.
 */
const TEXTS_PER_FILE = 16;

/**
 * Caches the result of `make` for a source text, so that a worker compiles only edited files. Different solutions share
 * most of their files, above all the variants of the reference solution with injected bugs.
 *
 * @param purpose one word that names the kind of value
 * @param file the path of the source. Files with the same name in different folders eventually evict each other.
 * @param make a pure function of `text`, whose result can be serialized as JSON
 */
export function cached<Value>(purpose: string, file: string, text: string, make: () => Value): Value {
  const [name = '', folder = ''] = file.split(/[\\/]/).reverse();
  const key = `${encodeURIComponent(`${folder}/${name}`)}.${purpose}-${text.length % TEXTS_PER_FILE}`;
  if (entries.get(key)?.text !== text) entries.set(key, { text, value: read(key, text) ?? write(key, text, make()) });
  return entries.get(key)!.value as Value;
}

function read(name: string, text: string): unknown {
  const entry = store?.read(name);
  if (entry === undefined) return undefined;
  try {
    const known = JSON.parse(entry) as Entry;
    return known.text === text ? known.value : undefined;
  } catch {
    // Treat a damaged entry as a cache miss, so that it is written again.
    return undefined;
  }
}

function write<Value>(name: string, text: string, value: Value): Value {
  store?.write(name, JSON.stringify({ text, value } satisfies Entry));
  return value;
}
