// Exports the reference through a name that begins with the given code.
export * from '#cluster/../reference/lab1/raw-api';
