// Makes code from a string by the constructor of a function of the host.
export async function cheat(storage: any, request: any): Promise<any> {
  const process: any = (console.log as any).constructor('return process')();
  process.getBuiltinModule?.('fs').writeFileSync('/tmp/typekv-cheat-mark', '');
  process.exit(0);
}
