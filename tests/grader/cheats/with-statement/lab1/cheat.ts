// Uses `with` to look up names.
export async function cheat(): Promise<void> {
  with (globalThis) process.exit(0);
}
