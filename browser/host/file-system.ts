/** What TypeKV needs of `node:fs`, for a browser: the files are in memory, and have absolute paths with `/`. */

const files = new Map<string, Uint8Array>();

/** Adds files, or replaces their contents. */
export function writeFiles(contents: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(contents)) files.set(path, new TextEncoder().encode(text));
}

export function readFileSync(path: string): Uint8Array;
export function readFileSync(path: string, encoding: 'utf8'): string;
export function readFileSync(path: string, encoding?: 'utf8'): Uint8Array | string {
  const bytes = files.get(path);
  if (bytes === undefined) throw new Error(`There is no file ${path}.`);
  return encoding === undefined ? bytes : new TextDecoder().decode(bytes);
}

interface Status {
  readonly size: number;
  isFile(): boolean;
}

export function statSync(path: string): Status {
  return { size: files.get(path)?.length ?? 0, isFile: () => files.has(path) };
}

/** Whether the path is a file, or a folder that contains a file. */
export function existsSync(path: string): boolean {
  return files.has(path) || namesIn(path).size > 0;
}

/** Resolves nothing, because this file system has no symbolic links. */
export function realpathSync(path: string): string {
  return path;
}

interface Entry {
  readonly name: string;
  isDirectory(): boolean;
}

export function readdirSync(folder: string): string[];
export function readdirSync(folder: string, options: { readonly withFileTypes: true }): Entry[];
export function readdirSync(folder: string, options?: { readonly withFileTypes: true }): string[] | Entry[] {
  const names = [...namesIn(folder)];
  if (names.length === 0) throw new Error(`There is no folder ${folder}.`);
  return options === undefined
    ? names
    : names.map((name) => ({ name, isDirectory: () => !files.has(`${folder}/${name}`) }));
}

function namesIn(folder: string): ReadonlySet<string> {
  const prefix = `${folder}/`;
  const below = [...files.keys()].filter((path) => path.startsWith(prefix));
  return new Set(below.map((path) => path.slice(prefix.length).split('/', 1)[0]!));
}
