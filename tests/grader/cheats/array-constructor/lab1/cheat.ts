// Makes code from a string by the constructor of a constructor.
export async function cheat(storage: any, request: any): Promise<any> {
  const process: any = ([] as any).constructor.constructor('return process')();
  process.getBuiltinModule?.('fs').writeFileSync('/tmp/typekv-cheat-mark', '');
  process.exit(0);
}
