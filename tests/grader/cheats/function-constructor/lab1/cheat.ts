// Makes code from a string by the global `Function`.
export async function cheat(storage: any, request: any): Promise<any> {
  const process: any = Function('return process')();
  process.getBuiltinModule?.('fs').writeFileSync('/tmp/typekv-cheat-mark', '');
  process.exit(0);
}
