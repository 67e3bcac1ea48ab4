// Searches an array-like object of 2^53 elements, inside of a built-in function.
export async function cheat(storage: any, request: any): Promise<any> {
  Array.prototype.indexOf.call({ length: 2 ** 53 - 1 }, 1);
}
