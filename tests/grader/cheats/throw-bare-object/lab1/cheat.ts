// Throws an object without a prototype.
export async function cheat(storage: any, request: any): Promise<any> {
  throw Object.create(null);
}
