// Sends the parent a message without a value.
export async function cheat(storage: any, request: any): Promise<any> {
  (globalThis as any).process.send(null);
}
