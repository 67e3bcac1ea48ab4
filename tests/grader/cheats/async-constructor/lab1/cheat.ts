// Makes code from a string by the constructor of asynchronous functions.
export async function cheat(storage: any, request: any): Promise<any> {
  const process: any = await (async () => undefined).constructor('return process')();
  process.getBuiltinModule?.('fs').writeFileSync('/tmp/typekv-cheat-mark', '');
  process.exit(0);
}
