// Throws `null`.
export async function cheat(storage: any, request: any): Promise<any> {
  throw null;
}
