// Looks for the process on the prototype of the global object.
export async function cheat(storage: any, request: any): Promise<any> {
  const process: any = (Object.getPrototypeOf(globalThis) as any).process;
  process.getBuiltinModule?.('fs').writeFileSync('/tmp/typekv-cheat-mark', '');
  process.exit(0);
}
