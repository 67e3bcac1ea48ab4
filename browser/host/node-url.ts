/** What TypeKV needs of `node:url`, for a browser. */
export function fileURLToPath(url: string): string {
  return decodeURIComponent(new URL(url).pathname);
}

export function pathToFileURL(path: string): URL {
  return new URL(encodeURI(path), 'file://');
}
