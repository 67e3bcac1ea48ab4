/** What TypeKV needs of `node:os`, for a browser. */

/** The platform decides how printed commands are quoted for the shell. */
export function platform(): string {
  return navigator.userAgent.includes('Windows') ? 'win32' : 'linux';
}
